package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.api.internal.SafeText;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.StateMark;
import io.jangada.kv.StoreHashes;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.StateMarkRequest;
import io.jangada.kv.model.StateReportRequest;
import io.jangada.server.cluster.Writes.Kind;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this member has other keys than the majority, and raises the alarm CORRUPT if so.
 *
 * <p>The leader regularly writes a mark to the log. Each member then computes a hash of some keys as they were at the
 * mark, and reports it through the log. The next mark continues after these keys. So all keys are compared in turn, at
 * a small and constant cost.
 *
 * <p>The hash is computed from the stored versions and not from the applied commands. So it needs no state that could
 * get lost: it is right after restarts and snapshots and on new members, and also finds keys that a faulty disk or
 * another program has changed. A member that cannot compute the hash, because the revision was compacted meanwhile or
 * because it lags, waits for a later mark.
 */
public final class DivergenceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceCheck.class);

    private static final int PAUSES_BETWEEN_MARKS = 20;
    private static final int PAUSES_BEFORE_FIRST_MARK = 5;
    private static final long BYTES_PER_MARK = 32 << 20;

    private final RaftNode<?> node;
    private final KeyValueStore store;
    private final ClusterView clusterView;
    private final Writes writes;
    private final ScheduledExecutorService timer;
    private final Executor hashing;
    private int pausesToMark = PAUSES_BEFORE_FIRST_MARK;
    /** The last mark for which a hash was requested. */
    private long hashedMark;
    /** The last mark for which a difference was reported. */
    private long reportedMark;

    private volatile @Nullable OwnHash own;

    /** Completes when this member has been compared after its start, or if that is impossible. */
    private final CompletableFuture<Void> first = new CompletableFuture<>();

    private long startIndex;
    private int pausesSinceStart;

    private record OwnHash(long mark, StoreHashes.OfPart part) {}

    /** Creates the check. The executor computes the hashes, which takes up to some hundred milliseconds. */
    public DivergenceCheck(LocalMember member, ScheduledExecutorService timer, Executor hashing) {
        this.node = member.node();
        this.store = member.store();
        this.clusterView = member.clusterView();
        this.writes = member.writes();
        this.timer = timer;
        this.hashing = hashing;
    }

    /** Asks for a first comparison, after which the future completes. */
    public CompletableFuture<Void> begin() {
        startIndex = store.lastApplied();
        if (canCompare() && store.revision() > 1) {
            StateMark mark = store.newestMark();
            propose(new StateMarkRequest(mark == null ? Bytes.EMPTY : mark.from(), BYTES_PER_MARK));
        } else {
            first.complete(null);
        }
        return first;
    }

    private boolean canCompare() {
        return clusterView.currentMembership().members().size() > 1;
    }

    /** Call this once per second, after {@link #begin}. */
    public void check() {
        StateMark mark = store.newestMark();
        if (mark != null) {
            if (mark.index() != hashedMark) {
                hashedMark = mark.index();
                hash(mark);
            }
            compare(mark);
        }
        if (!first.isDone() && ++pausesSinceStart > PAUSES_BETWEEN_MARKS + PAUSES_BEFORE_FIRST_MARK) {
            first.complete(null);
        }
        if (!node.status().raft().leads()) {
            pausesToMark = PAUSES_BEFORE_FIRST_MARK;
        } else if (--pausesToMark <= 0 && canCompare()) {
            pausesToMark = PAUSES_BETWEEN_MARKS;
            propose(new StateMarkRequest(nextKey(mark), BYTES_PER_MARK));
        }
    }

    private Bytes nextKey(@Nullable StateMark mark) {
        OwnHash last = own;
        if (mark == null || last == null) {
            return Bytes.EMPTY;
        }
        return last.mark() == mark.index() ? last.part().next() : mark.from();
    }

    private void hash(StateMark mark) {
        try {
            hashing.execute(() -> {
                try {
                    StoreHashes.OfPart part = store.hashes().ofPart(mark, DivergenceCheck::endIfInterrupted);
                    own = new OwnHash(mark.index(), part);
                    propose(new StateReportRequest(
                            mark.index(), clusterView.self().value(), part.hash()));
                } catch (KvException | CancellationException e) {
                    LOG.debug("no hash for the mark at index {}", mark.index(), e);
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("no hash for the mark at index {}: the server stops or is busy", mark.index(), e);
        }
    }

    /** The server interrupts the thread when it stops. */
    private static void endIfInterrupted(long bytes) {
        if (Thread.currentThread().isInterrupted()) {
            throw new CancellationException("the server stops");
        }
    }

    private void compare(StateMark mark) {
        OwnHash mine = own;
        if (mine == null || mine.mark() != mark.index() || reportedMark == mark.index()) {
            return;
        }
        Membership members = clusterView.currentMembership();
        Long agreed = Quorum.agreed(members, voter -> mark.hashes().get(voter.value()));
        if (agreed == null) {
            if (!members.isJoint() && mark.hashes().keySet().containsAll(values(members.voters()))) {
                reportedMark = mark.index();
                LOG.error(
                        "the members have different data at revision {}, and no majority agrees ({}). Compare with"
                                + " 'etcdctl endpoint hashkv', and restore the cluster from a backup",
                        mark.revision(),
                        mark.hashes());
            }
        } else if (agreed != mine.part().hash()) {
            reportedMark = mark.index();
            raise(describe(mark, mine.part().next()));
        } else if (mark.index() > startIndex) {
            first.complete(null);
        }
    }

    private static List<Long> values(Collection<NodeId> members) {
        return members.stream().map(NodeId::value).toList();
    }

    private String describe(StateMark mark, Bytes next) {
        String name = clusterView.nameOf(clusterView.self());
        String from = mark.from().isEmpty() ? "" : " from '" + shortened(mark.from()) + "'";
        String to = next.isEmpty() ? "" : " up to '" + shortened(next) + "'";
        return "at revision " + mark.revision() + ", its keys" + from + to
                + " differ from those of the majority. This member serves no keys. Replace it: 'jangada member replace "
                + name + " NEW-NAME --peer-url URL'";
    }

    /** Returns the start of the key without control characters. */
    private static String shortened(Bytes key) {
        return SafeText.escape(key, 60);
    }

    private void raise(String detail) {
        long self = clusterView.self().value();
        if (store.alarms().stream().noneMatch(alarm -> alarm.member() == self && alarm.type() == Alarm.Type.CORRUPT)) {
            LOG.error("the data of this member is CORRUPT: {}", detail);
            propose(new AlarmChangeRequest(true, new Alarm(self, Alarm.Type.CORRUPT, detail)));
        }
    }

    /** A command that fails is not repeated: the next mark leads to the same result. */
    private void propose(KvRequest request) {
        writes.submit(request, Kind.OWN, timer);
    }
}
