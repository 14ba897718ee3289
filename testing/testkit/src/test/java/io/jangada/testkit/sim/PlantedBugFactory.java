package io.jangada.testkit.sim;

import io.jangada.api.StateMachine;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.Storage;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Promised;
import io.jangada.core.model.Salvage;
import io.jangada.core.step.WriteBatch;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Starts production nodes with one injected bug. */
final class PlantedBugFactory implements SimProcess.Factory {
    private final PlantedBug bug;

    PlantedBugFactory(PlantedBug bug) {
        this.bug = bug;
    }

    @Override
    public SimProcess start(Machine machine) {
        Storage storage = machine.storage();
        boolean first = machine.config().self().value() == 1;
        return switch (bug) {
            case SYNC_THAT_DOES_NOTHING -> real(machine.withStorage(new NoSyncStorage(storage)));
            case SYNC_THAT_COMES_LATE -> real(machine.withStorage(new LateSyncStorage(storage)));
            case VOTE_NOT_WRITTEN -> real(machine.withStorage(new NoHardStateStorage(storage)));
            case DAMAGE_CUT_SILENTLY -> real(machine.withStorage(new SilentDamageStorage(storage, false)));
            case PROMISES_FORGOTTEN -> real(machine.withStorage(new SilentDamageStorage(storage, true)));
            case TORN_WRITE_COUNTED_AS_ACKNOWLEDGED -> real(machine.withStorage(new OverpromisingStorage(storage)));
            case NEVER_LEADS_NEVER_STANDS -> real(machine.withTransport(new SilentVoterTransport(machine.transport())));
            case AMNESIA_AFTER_RESTART -> real(machine.withStorage(new EmptyAfterRestartStorage(storage)));
            case REFUSAL_COUNTED_AS_VOTE -> receiving(machine, PlantedBugFactory::asVote);
            case REFUSAL_COUNTED_AS_MATCH -> receiving(machine, PlantedBugFactory::asMatch);
            case COMMIT_TAKEN_TOO_FAR -> receiving(machine, PlantedBugFactory::asCommitted);
            case ENTRY_ALTERED_ON_THE_WAY -> receiving(machine, PlantedBugFactory::altered);
            case NO_ELECTIONS -> receiving(machine, message -> message instanceof VoteRequest ? null : message);
            case STATE_MACHINE_THAT_DIVERGES -> computing(machine, first ? diverging(machine.stateMachine()) : null);
            case STATE_MACHINE_THAT_SKIPS -> computing(machine, first ? skipping(machine.stateMachine()) : null);
            case LEARNER_COUNTED_AS_VOTER ->
                real(machine.withTransport(new LearnerAsVoterTransport(machine.transport())));
            case OLD_IDENTITY_ACCEPTED ->
                real(machine.withTransport(new IncarnationIgnoringTransport(machine.transport())));
            case RESTORE_LOSES_A_KEY -> computing(machine, SnapshotBugs.losingAKey(machine.stateMachine()));
            case SNAPSHOT_WITH_A_CHANGED_BIT -> storing(machine, SnapshotBugs.changingABit(machine.snapshots()));
            case FORGOTTEN_SNAPSHOTS -> storing(machine, SnapshotBugs.forgetting(machine.snapshots()));
            case SNAPSHOT_WITH_ANOTHER_MEMBERSHIP ->
                storing(machine, SnapshotBugs.withWrongMembership(machine.snapshots()));
            case CLOCK_READ_ONCE_A_TURN -> FrozenClockProcess.start(machine);
            case PROMISE_ENDED_BY_A_RESTART -> real(machine.withClock(afterAllLeases(machine)));
            case HOST_THAT_KEEPS_CONTACT, WAITING_NODE_NOT_REPORTED -> real(machine);
            case FAILED_RESTORE_TAKES_EFFECT, COMMANDS_ACCEPTED_IN_A_RESTORE, TRIAL_NOT_UNDONE ->
                new WrongRestoreProcess(machine, bug);
            case COMMAND_TAKEN_AGAIN -> receiving(machine, new Renumbering());
            case COMMIT_INDEX_NOT_RECOVERED -> real(machine.withStorage(new NoCommitIndexStorage(storage)));
            case TIMERS_FIRE_EARLY, TIMERS_NEVER_FIRE, ENTRY_APPLIED_AGAIN -> MachineBugs.start(machine, bug);
            case BARRIER_MISSES_A_BATCH,
                    BATCH_IN_REVERSE_ORDER,
                    RESULTS_OF_OTHER_COMMANDS,
                    POSITION_OF_THE_FIRST_TERM,
                    TIMEOUT_IGNORED,
                    REPETITION_NOT_RECOGNIZED,
                    STATUS_CHANGE_LOST,
                    LISTENER_NOT_REMOVED,
                    CONTACT_NOT_RECORDED,
                    SETTING_NOT_CHANGED,
                    EXPORT_WITHOUT_ITS_END,
                    CLOSE_THAT_DOES_NOTHING -> WrongCallsNode.start(machine, bug);
            case READ_WITHOUT_A_ROUND,
                    ACKNOWLEDGED_AT_ONCE,
                    PROPOSED_TWICE,
                    LEASE_WITHOUT_END,
                    BOUNDED_READ_WITHOUT_BOUND -> new WrongAnswersProcess(real(machine), bug);
            default -> throw new IllegalArgumentException(bug + " has neither a wrapper nor a file in sim-bugs");
        };
    }

    @Override
    public Transport hostTransport(Transport network) {
        return new FaultyHostTransport(network, bug);
    }

    private static SimProcess real(Machine machine) {
        return LocalNodeProcess.start(machine);
    }

    private static SimProcess receiving(Machine machine, AlteringTransport.Change change) {
        return real(machine.withTransport(new AlteringTransport(machine.transport(), change)));
    }

    /** Returns a clock whose first value, read at the start, is later than the end of all earlier leases. */
    private static Clock afterAllLeases(Machine machine) {
        AtomicBoolean started = new AtomicBoolean();
        long wait = machine.config().timing().electionTimeoutMinNanos();
        return new Clock() {
            @Override
            public long nanoTime() {
                return machine.clock().nanoTime() - (started.getAndSet(true) ? 0 : wait);
            }

            @Override
            public long epochMillis() {
                return machine.clock().epochMillis();
            }
        };
    }

    /** Gives each copy of a forwarded command the request ID of another run. */
    private static final class Renumbering implements AlteringTransport.Change {
        private final Map<Long, Integer> copiesOf = new HashMap<>();

        @Override
        public Message apply(Message sent) {
            if (sent instanceof ForwardRequest m) {
                long copies = copiesOf.merge(m.requestId(), 1, Integer::sum) - 1L;
                return new ForwardRequest(m.from(), m.to(), m.term(), m.requestId() + (copies << 32), m.command());
            }
            return sent;
        }
    }

    private static SimProcess storing(Machine machine, SnapshotStore other) {
        return real(machine.withSnapshots(other));
    }

    private static SimProcess computing(Machine machine, @Nullable StateMachine<Long> other) {
        return real(other == null ? machine : machine.withStateMachine(other));
    }

    private static Message asVote(Message message) {
        return message instanceof VoteResponse m ? new VoteResponse(m.from(), m.to(), m.term(), true) : message;
    }

    private static Message asMatch(Message message) {
        return message instanceof AppendResponse m && !m.success()
                ? AppendResponse.matched(m.from(), m.to(), m.term(), m.matchIndex())
                : message;
    }

    private static Message asCommitted(Message message) {
        return message instanceof AppendRequest m ? with(m, m.entries(), m.lastNewIndex()) : message;
    }

    private static Message altered(Message message) {
        if (message instanceof AppendRequest m && m.to().value() == 1) {
            List<Entry> entries = m.entries().stream()
                    .map(entry -> entry.payload().length == 0 || entry.index() % 16 != 0
                            ? entry
                            : Entry.command(entry.index(), entry.term(), changed(entry.payload())))
                    .toList();
            return with(m, entries, m.leaderCommit());
        }
        return message;
    }

    private static AppendRequest with(AppendRequest m, List<Entry> entries, long leaderCommit) {
        return new AppendRequest(m.from(), m.to(), m.term(), m.prevLogIndex(), m.prevLogTerm(), entries, leaderCommit);
    }

    private static byte[] changed(byte[] command) {
        byte[] other = command.clone();
        other[3] ^= 1;
        return other;
    }

    private static StateMachine<Long> diverging(StateMachine<Long> real) {
        return new StateMachineWrapper(real) {
            @Override
            public Long apply(long index, long term, byte[] command) {
                return super.apply(index, term, index % 16 == 0 ? changed(command) : command);
            }
        };
    }

    private static StateMachine<Long> skipping(StateMachine<Long> real) {
        return new StateMachineWrapper(real) {
            @Override
            public Long apply(long index, long term, byte[] command) {
                return index % 16 == 0 ? Long.valueOf(index) : super.apply(index, term, command);
            }
        };
    }

    private static final class NoCommitIndexStorage extends StorageWrapper {
        NoCommitIndexStorage(Storage real) {
            super(real);
        }

        @Override
        public long recoveredCommitIndex() {
            return 0;
        }
    }

    private static final class NoSyncStorage extends StorageWrapper {
        NoSyncStorage(Storage real) {
            super(real);
        }

        @Override
        public void sync() {}
    }

    private static final class LateSyncStorage extends StorageWrapper {
        private boolean dirty;

        LateSyncStorage(Storage real) {
            super(real);
        }

        @Override
        public void write(WriteBatch batch) throws IOException {
            if (dirty) {
                super.sync();
            }
            dirty = true;
            super.write(batch);
        }

        @Override
        public void sync() {}
    }

    private static final class NoHardStateStorage extends StorageWrapper {
        NoHardStateStorage(Storage real) {
            super(real);
        }

        @Override
        public void write(WriteBatch batch) throws IOException {
            super.write(new WriteBatch(batch.sequence(), null, batch.base(), batch.truncateAfter(), batch.entries()));
        }
    }

    private static final class EmptyAfterRestartStorage extends StorageWrapper {
        EmptyAfterRestartStorage(Storage real) {
            super(real);
        }

        @Override
        public LogState recovered() {
            return LogState.EMPTY;
        }
    }

    /** A log that reports the end of an unfinished write as certainly durable. */
    private static final class OverpromisingStorage extends StorageWrapper {
        OverpromisingStorage(Storage real) {
            super(real);
        }

        @Override
        public LogState recovered() {
            LogState found = super.recovered();
            LogPosition end = found.promised().possible();
            return withDamage(found, new Promised(end, end), found.salvage());
        }
    }

    private static LogState withDamage(LogState found, Promised promised, List<Salvage> salvage) {
        return new LogState(
                found.hardState(),
                found.firstIndex(),
                found.lastIndex(),
                found.prevTerm(),
                found.terms(),
                found.memberships(),
                promised,
                salvage);
    }

    /** A log that does not report its missing entries, and optionally not the intact ones after gaps. */
    private static final class SilentDamageStorage extends StorageWrapper {
        private final boolean keepsSalvage;

        SilentDamageStorage(Storage real, boolean keepsSalvage) {
            super(real);
            this.keepsSalvage = keepsSalvage;
        }

        @Override
        public LogState recovered() {
            LogState found = super.recovered();
            return withDamage(found, Promised.NOTHING, keepsSalvage ? found.salvage() : List.of());
        }
    }
}
