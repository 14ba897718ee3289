package io.jangada.testkit.explore;

import io.jangada.core.RaftStatus;
import io.jangada.core.harness.CoreGroup;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.scenario.RestoreEntries;
import io.jangada.core.step.WriteBatch;
import io.jangada.testkit.check.Digest;
import io.jangada.testkit.check.LeasePromises;
import io.jangada.testkit.check.SafetyChecks;
import io.jangada.testkit.check.SafetyViolation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The checkers of the simulator, and the facts about nodes that they receive. Their history is part of a state. */
final class Checkers {
    /** The shortest election timeout, less the default drift of clocks. */
    private static final long LEASE_NANOS = CoreGroup.EXPLORED_TIMING.electionTimeoutMinNanos() / 10 * 9;

    private static final long BACKUP_DIGEST = 1;

    private final SafetyChecks checks;
    private final @Nullable LeasePromises leases;
    /** The serial number of each proposal, by {@link #key}. */
    private final Map<Long, Long> proposals = new TreeMap<>();
    /** The state of the group at the start of each read, by {@link #key}. */
    private final Map<Long, Known> reads = new TreeMap<>();

    private record Known(long commitIndex, long ledTerm) {}

    Checkers(Membership first, boolean withLeases) {
        checks = new SafetyChecks(first);
        leases = withLeases ? new LeasePromises(LEASE_NANOS) : null;
    }

    /** Reports these facts in order. Returns the first violation so far; null if there is none. */
    @Nullable
    SafetyViolation report(List<?> facts) {
        for (Object fact : facts) {
            checks.check(() -> ((Fact) fact).reportTo(this));
        }
        return checks.violation();
    }

    /** Returns the latest committed membership. */
    MembershipAt membership() {
        return checks.membership();
    }

    /** Returns whether a client learns this fact. It matters even if its step leaves the node unchanged. */
    static boolean isResult(Fact fact) {
        return fact instanceof ReadReady || fact instanceof Refused;
    }

    private static long key(NodeId node, long requestId) {
        return requestId * 8 + node.value();
    }

    /** Returns the serial number of a command. The commands of a world must differ. */
    static long serialOf(byte[] command) {
        return Digest.of(command) & 0xfffffff;
    }

    /** Returns the digest of a state machine. The checkers expect 0 before the first command. */
    static long digestOf(byte[] state) {
        return state.length == 0 ? 0 : serialOf(state);
    }

    /** Something that a node has done. */
    interface Fact {
        void reportTo(Checkers all);
    }

    record Started(
            NodeId node,
            LogState state,
            List<Entry> log,
            List<Entry> afterGaps,
            @Nullable SnapshotMeta snapshot) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            all.checks.started(node, state, log, afterGaps, snapshot);
        }
    }

    /** As on a real node, a batch waits in a queue until the disk writes and syncs it. */
    record Synced(NodeId node, WriteBatch batch) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            all.checks.writes(node, batch);
            all.checks.synced(node);
        }
    }

    record Sent(Message message, long nowNanos) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            all.checks.sent(message);
            if (all.leases != null) {
                all.leases.sent(message, nowNanos);
            }
        }
    }

    record Received(Message message) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            all.checks.received(message);
        }
    }

    record Observed(RaftStatus status, long appliedIndex) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            all.checks.observed(status, appliedIndex);
        }
    }

    record Elected(NodeId node, long term, long nowNanos) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            if (all.leases != null) {
                all.leases.elected(node, term, nowNanos);
            }
        }
    }

    record Removed(NodeId node) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            all.checks.reportsRemoval(node);
        }
    }

    record Stored(NodeId node, SnapshotMeta snapshot) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            all.checks.stored(node, snapshot);
        }
    }

    record StateKept(NodeId node, long index) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            all.checks.recovered(node, index);
        }
    }

    record SnapshotsLost(NodeId node) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            all.checks.snapshotsMayHaveDecayed(node);
        }
    }

    record Installed(NodeId node, long index, long digest) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            all.checks.restored(node, index, digest);
        }
    }

    record Applied(NodeId node, Entry entry, long digest) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            if (entry.type() == EntryType.COMMAND) {
                all.checks.applied(node, entry, serialOf(entry.payload()), digest);
            } else if (RestoreEntries.isDecision(entry)) {
                all.checks.restores().replaced(entry.index(), entry.term(), BACKUP_DIGEST);
                all.checks.reached(node, entry.index(), digest);
            }
        }
    }

    record Reserved(long term, long lastIndex) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            all.checks.restores().called(BACKUP_DIGEST).reads(term, lastIndex);
        }
    }

    record Proposed(NodeId node, long requestId, long serial) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            all.proposals.put(key(node, requestId), serial);
            all.checks.proposed(serial);
        }
    }

    record Refused(NodeId node, long requestId) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            Long serial = all.proposals.get(key(node, requestId));
            if (serial != null) {
                all.checks.refused(serial);
            }
        }
    }

    record ReadStarted(NodeId node, long requestId) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            all.reads.put(key(node, requestId), new Known(all.checks.committed(), all.checks.latestLedTerm()));
        }
    }

    /** @param leaderTerm the term that the node leads; 0 if it does not lead */
    record ReadReady(NodeId node, long requestId, long index, long leaderTerm) implements Fact {
        @Override
        public void reportTo(Checkers all) {
            Known known = all.reads.remove(key(node, requestId));
            if (known == null) {
                return;
            }
            if (index < known.commitIndex()) {
                throw new SafetyViolation(
                        "ReadIndex",
                        "node " + node + " gets the read index " + index + ", but entry " + known.commitIndex()
                                + " was committed before the client asked");
            }
            if (leaderTerm != 0) {
                all.checks.answersRead(node, leaderTerm, known.ledTerm());
            }
        }
    }
}
