package io.jangada.core.repair;

import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.log.RaftLog;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Supplies entries to members that have lost them, in any role of either node.
 *
 * <p>It sends only entries that both logs certainly share. All entries of a term come from one leader, and by Log
 * Matching (§5.3) a log equals that leader's up to its last entry of the term. So if the requester has an entry of a
 * term after its gap, and this node has one of the same term at or before that index, both logs are equal up to there.
 * That holds for uncommitted entries too. If this node's log is damaged as well, it sends only contiguous entries.
 */
public final class RepairResponder {
    private final RaftConfig config;
    private final RaftLog log;
    private final LogDamage damage;
    /** The nodes for which entries are being read from the disk, one request each. */
    private final Set<NodeId> reading = new HashSet<>();

    public RepairResponder(RaftConfig config, RaftLog log, LogDamage damage) {
        this.config = config;
        this.log = log;
        this.damage = damage;
    }

    /**
     * Returns the response to a request, without entries if this node does not have them. Returns nothing if they must
     * be read from the disk first; while one request of a node waits for that, its other requests are ignored.
     */
    public Optional<RepairResponse> respond(RepairRequest request, long term, Effects out) {
        long to = lastShared(request);
        int maxBytes = config.limits().maxAppendBytes();
        List<Entry> entries = log.slice(request.fromIndex(), to, maxBytes);
        if (!entries.isEmpty() || to < request.fromIndex()) {
            return Optional.of(response(request, term, entries));
        }
        if (reading.add(request.from())) {
            out.readForRepair(new Effects.RepairRead(request, to, maxBytes));
        }
        return Optional.empty();
    }

    /** Returns the response to a request whose entries have been read from the disk. */
    public RepairResponse respond(Event.ReadForRepair read, long term) {
        RepairRequest request = read.request().request();
        reading.remove(request.from());
        return response(request, term, isStillShared(request, read.entries()) ? read.entries() : List.of());
    }

    /** Returns whether this node still has these entries. The log may have changed while they were read. */
    private boolean isStillShared(RepairRequest request, List<Entry> entries) {
        long index = request.fromIndex();
        for (Entry entry : entries) {
            if (entry.index() != index++ || !damage.has(new LogPosition(entry.index(), entry.term()))) {
                return false;
            }
        }
        return index - 1 <= lastShared(request);
    }

    private RepairResponse response(RepairRequest request, long term, List<Entry> entries) {
        return new RepairResponse(
                config.self(), request.from(), term, request.previous(), request.successor(), entries);
    }

    /**
     * Returns the last requested entry that both logs certainly share and that this node can send without a gap; 0 if
     * there is none.
     */
    private long lastShared(RepairRequest request) {
        long shared = Math.max(damage.lastSharedWith(request.successor()), damage.lastSharedWith(request.end()));
        long contiguous = damage.lastWithoutGap(request.fromIndex());
        boolean follows = !request.isForEnd() || followsPrevious(request);
        return follows ? Math.min(Math.min(shared, contiguous), request.toIndex()) : 0;
    }

    /**
     * Returns whether the entries here follow the last entry of the requester.
     *
     * <p>Before a gap that is certain. At the end of a log it is not: a leader may have replaced the end since. The
     * entries follow if this node has the previous entry too, or if the first requested entry has the same term, so
     * that one leader created both.
     */
    private boolean followsPrevious(RepairRequest request) {
        LogPosition previous = request.previous();
        return previous.index() == 0
                || damage.has(previous)
                || damage.has(new LogPosition(request.fromIndex(), previous.term()));
    }
}
