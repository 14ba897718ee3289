package io.jangada.core.repair;

import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Effects;
import io.jangada.core.log.RaftLog;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.model.Damage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Salvage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Repairs the damaged log of this node: requests the missing entries from all other members, first those of the first
 * gap.
 *
 * <p>This needs no leader. By Log Matching (§5.3), every log that contains the entry after the gap has the same entries
 * before it. On an undamaged node, this class does nothing.
 */
public final class LogRepair {
    private static final int MAX_DOUBLINGS = 5;

    /** The state of the requests to one member. */
    private static final class Target {
        long nextRequestNanos;
        boolean waiting;
        boolean lacksEntries;
        int uselessResponses;

        Target(long nowNanos) {
            nextRequestNanos = nowNanos;
        }

        void retryAt(long atNanos) {
            waiting = false;
            nextRequestNanos = atNanos;
        }
    }

    /**
     * The missing entries.
     *
     * @param toIndex the last missing entry
     * @param successor an entry that only logs with the right entries contain
     * @param end the last entry before the next gap, which is a further proof
     */
    private record Missing(long toIndex, LogPosition successor, LogPosition end) {}

    private RaftConfig config;
    private final RaftLog log;
    private final LogDamage damage;
    private @Nullable RepairResponder responder;

    private final long startNanos;
    private final Map<NodeId, Target> targets = new TreeMap<>();
    private long nextNanos;

    public LogRepair(RaftConfig config, RaftLog log, LogDamage damage, long nowNanos) {
        this.config = config;
        this.log = log;
        this.damage = damage;

        this.startNanos = nowNanos;
        this.nextNanos = nowNanos;
    }

    /** Returns the part that supplies entries to other members. */
    public RepairResponder responder() {
        if (responder == null) {
            responder = new RepairResponder(config, log, damage);
        }
        return responder;
    }

    /** Returns whether entries are missing at the end of the log that this node certainly had. */
    private boolean lacksEnd() {
        return damage.firstAfterGap() == null && isMissing(damage.acknowledged());
    }

    private boolean isMissing(LogPosition entry) {
        return entry.index() > log.lastIndex() && entry.isAfter(log.last());
    }

    /** Returns the entries to request next, or null. */
    private @Nullable Missing missing() {
        Salvage later = damage.firstAfterGap();
        LogPosition end = damage.acknowledged();
        if ((later == null && !isMissing(end)) || damage.isSnapshotMissing()) {
            return null;
        }
        return later == null
                ? new Missing(end.index(), end, end)
                : new Missing(later.firstIndex() - 1, later.first(), later.last());
    }

    /**
     * Returns whether a follower leaves an append that does not fit unanswered, because the repair may still fill the
     * gap. This lasts for an election timeout after the start. Otherwise the leader would send again all the entries
     * after the gap.
     */
    public boolean mayStillFillGap(long nowNanos) {
        boolean canFill = damage.firstAfterGap() != null && !damage.isSnapshotMissing();
        return canFill && nowNanos - startNanos < config.timing().electionTimeoutMinNanos();
    }

    /** Returns the time of the next {@link #sendRequests}, or {@code otherDeadlineNanos} if that is earlier. */
    public long nextDeadlineNanos(long otherDeadlineNanos) {
        return missing() != null && nextNanos - otherDeadlineNanos < 0 ? nextNanos : otherDeadlineNanos;
    }

    /**
     * If it is time to, sends a request to each member whose previous one was answered or has timed out. Called at the
     * end of each step.
     */
    public void sendRequests(long term, long nowNanos, Effects out) {
        Missing missing = missing();
        if (missing == null || nowNanos - nextNanos < 0) {
            return;
        }
        nextNanos = nowNanos + config.timing().electionTimeoutMaxNanos();
        if (missing.end().term() > term) {
            // An unfinished write has lost the term. A leader of that term or of a later one will send the entries.
            return;
        }
        Set<NodeId> others = damage.knownMembers();
        others.remove(config.self());
        for (NodeId node : others) {
            Target target = targets.computeIfAbsent(node, unknown -> new Target(nowNanos));
            if (nowNanos - target.nextRequestNanos >= 0) {
                target.waiting = true;
                target.nextRequestNanos = nowNanos + config.timing().electionTimeoutMinNanos();
                out.send(new RepairRequest(
                        config.self(), node, term, log.last(), missing.toIndex(), missing.successor(), missing.end()));
            }
            if (target.nextRequestNanos - nextNanos < 0) {
                nextNanos = target.nextRequestNanos;
            }
        }
    }

    /** Repeats the request to this node, because the one on the previous connection is lost. */
    public void onPeerConnected(NodeId node, long nowNanos) {
        Target target = targets.get(node);
        if (target != null) {
            target.uselessResponses = 0;
            target.retryAt(nowNanos);
            nextNanos = nowNanos;
        }
    }

    /**
     * Returns the entries of a response that continue the log. The caller must append them. The result is empty if the
     * response is late, or if no correct member can have sent it.
     */
    public List<Entry> accept(RepairResponse response, long nowNanos) {
        Missing missing = missing();
        Target sender = targets.get(response.from());
        if (missing == null || sender == null || !response.successor().equals(missing.successor())) {
            return List.of();
        }
        List<Entry> fresh = new ArrayList<>(response.entries());
        fresh.removeIf(
                entry -> entry.index() <= log.lastIndex() && damage.has(new LogPosition(entry.index(), entry.term())));
        nextNanos = nowNanos;
        sender.lacksEntries = response.entries().isEmpty();
        if (fresh.isEmpty() || !isStillHere(response.previous()) || !fits(fresh, missing)) {
            sender.uselessResponses = Math.min(sender.uselessResponses + 1, MAX_DOUBLINGS);
            long pause = config.timing().heartbeatIntervalNanos() << sender.uselessResponses;
            sender.retryAt(nowNanos + Math.min(pause, config.timing().electionTimeoutMaxNanos()));
            return List.of();
        }
        // A member that lacked these entries may have the next ones.
        for (Target target : targets.values()) {
            if (!target.waiting || target == sender) {
                target.uselessResponses = 0;
                target.lacksEntries = false;
                target.retryAt(nowNanos);
            }
        }
        return fresh;
    }

    /** Returns whether the log still contains the entry after which the entries were requested. */
    private boolean isStillHere(LogPosition previous) {
        return previous.index() == 0 || damage.has(previous);
    }

    /** Returns whether the entries follow the log, their terms never fall, and none is beyond the missing ones. */
    private boolean fits(List<Entry> entries, Missing missing) {
        long index = log.lastIndex();
        long term = log.lastTerm();
        for (Entry entry : entries) {
            if (entry.index() != ++index || entry.term() < term) {
                return false;
            }
            term = entry.term();
        }
        return index <= missing.toIndex() && term <= missing.successor().term();
    }

    /** Returns the damage as users see it. */
    public Damage report() {
        Salvage later = damage.firstAfterGap();
        if (later == null && !lacksEnd()) {
            return damage.acknowledged().index() == 0
                    ? Damage.NONE
                    : new Damage(0, 0, damage.promised(), List.of(), List.of());
        }
        long last = later == null ? damage.acknowledged().index() : later.firstIndex() - 1;
        List<NodeId> lacking = new ArrayList<>();
        List<NodeId> silent = new ArrayList<>();
        targets.forEach((node, target) -> {
            if (target.lacksEntries) {
                lacking.add(node);
            } else if (target.waiting) {
                silent.add(node);
            }
        });
        return new Damage(log.lastIndex() + 1, last, damage.promised(), lacking, silent);
    }

    public void setConfig(RaftConfig value) {
        config = value;
    }
}
