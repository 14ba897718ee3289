package io.jangada.testkit.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.jangada.api.BatchingStateMachine;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.config.Limits;
import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Finds bugs in small state machines. */
final class StateMachineSimulatorTest {
    /** A correct counter. Subclasses have bugs. */
    private static class Counter implements StateMachine<Long> {
        long sum;
        long commands;

        @Override
        public Long apply(long index, long term, byte[] command) {
            sum += command[0];
            commands++;
            return sum;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(snapshotOf(sum, commands));
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            DataInputStream in = new DataInputStream(state);
            sum = in.readLong();
            commands = in.readLong();
        }
    }

    private static final class UsesTheClock extends Counter {
        @Override
        public Long apply(long index, long term, byte[] command) {
            commands = System.nanoTime();
            return super.apply(index, term, command);
        }
    }

    private static final class ForgetsAField extends Counter {
        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            sum = new DataInputStream(state).readLong();
        }
    }

    /** Returns the first of a set of objects without their own hash code. */
    private static final class UsesIdentityHashCodes implements StateMachine<Long> {
        private record Item(long number, Object identity) {}

        private final Set<Item> items = new HashSet<>();

        @Override
        public Long apply(long index, long term, byte[] command) {
            items.add(new Item(index, new Object()));
            return items.iterator().next().number();
        }
    }

    /** Returns the keys of a hash table. If many keys were removed, the table is smaller after a restart. */
    private static final class UsesTheOrderOfAHashMap implements StateMachine<String> {
        private final Map<Integer, Integer> values = new HashMap<>();

        @Override
        public String apply(long index, long term, byte[] command) {
            values.put(command[0] * 31, (int) index);
            if (command[0] == 0) {
                values.keySet().removeIf(key -> key > 500);
            }
            return values.keySet().toString();
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            List<Long> numbers = new ArrayList<>(List.of((long) values.size()));
            values.forEach((key, value) -> {
                numbers.add((long) key);
                numbers.add((long) value);
            });
            return Optional.of(
                    snapshotOf(numbers.stream().mapToLong(Long::longValue).toArray()));
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            values.clear();
            DataInputStream in = new DataInputStream(state);
            for (long left = in.readLong(); left > 0; left--) {
                values.put((int) in.readLong(), (int) in.readLong());
            }
        }
    }

    private static StateSnapshot snapshotOf(long... numbers) {
        return new StateSnapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                DataOutputStream data = new DataOutputStream(out);
                for (long number : numbers) {
                    data.writeLong(number);
                }
                data.flush();
            }

            @Override
            public void close() {}
        };
    }

    private static byte[] command(Random random) {
        return new byte[] {(byte) random.nextInt(100)};
    }

    private static <R, M extends StateMachine<R>> String failureOf(Supplier<M> stateMachine) {
        AssertionError failure = catchThrowableOfType(
                AssertionError.class,
                () -> StateMachineSimulator.of(stateMachine, StateMachineSimulatorTest::command)
                        .run());
        return String.valueOf(failure.getMessage());
    }

    @Test
    void aCorrectStateMachineHasNoFailures() {
        SimulationSummary summary = StateMachineSimulator.of(Counter::new, StateMachineSimulatorTest::command)
                .invariant(counter -> counter.sum >= 0)
                .model(Counter::new)
                .run();
        assertThat(summary.runs()).isEqualTo(10);
        assertThat(summary.commands()).isGreaterThan(500);
        assertThat(summary.starts()).isGreaterThan(50);
        assertThat(summary.restoredSnapshots()).isGreaterThan(20);
    }

    @Test
    void findsTheUseOfAClock() {
        assertThat(failureOf(UsesTheClock::new))
                .startsWith("seed 1: the states differ after entry ")
                .contains("commands: ", " on node ", "call run(1L)");
    }

    @Test
    void findsAFieldThatIsMissingInSnapshots() {
        assertThat(failureOf(ForgetsAField::new))
                .startsWith("seed ")
                .contains("the states differ after entry ", "commands: ", "(restored from the snapshot of");
    }

    @Test
    void findsTheUseOfIdentityHashCodes() {
        assertThat(failureOf(UsesIdentityHashCodes::new)).startsWith("seed 1: the results differ at entry ");
    }

    @Test
    void findsTheUseOfTheOrderOfAHashMap() {
        assertThat(failureOf(UsesTheOrderOfAHashMap::new)).contains("the results differ at entry ");
    }

    @Test
    void aSeedRepeatsItsFailure() {
        String failure = failureOf(ForgetsAField::new);
        long seed = Long.parseLong(failure.substring("seed ".length(), failure.indexOf(':')));
        assertThatThrownBy(() -> StateMachineSimulator.of(ForgetsAField::new, StateMachineSimulatorTest::command)
                        .run(seed))
                .hasMessage(failure);
    }

    @Test
    void anInvariantAndAModelAreChecked() {
        StateMachineSimulator<Long, Counter> simulator =
                StateMachineSimulator.of(Counter::new, StateMachineSimulatorTest::command);
        assertThatThrownBy(
                        () -> simulator.invariant(counter -> counter.sum < 200).run())
                .hasMessageContaining("the invariant does not hold on node ")
                .hasMessageContaining("sum: ");
        assertThatThrownBy(() -> simulator
                        .invariant(counter -> true)
                        .model(() -> (index, term, command) -> 0L)
                        .run())
                .hasMessageContaining("on the model");
    }

    @Test
    void anExceptionOfTheStateMachineIsTheCause() {
        IllegalArgumentException thrown = new IllegalArgumentException("odd");
        assertThatThrownBy(() -> StateMachineSimulator.<Long, StateMachine<Long>>of(
                                () -> (index, term, command) -> {
                                    throw thrown;
                                },
                                StateMachineSimulatorTest::command)
                        .run())
                .hasMessageContaining("cannot apply entry ")
                .hasCause(thrown);
    }

    private static final class CountsBatches extends Counter implements BatchingStateMachine<Long> {
        @Override
        public List<Long> applyAll(List<Entry> batch) {
            commands++;
            return batch.stream().map(Entry::index).toList();
        }
    }

    private static final class UsesTheClockForMembers extends Counter {
        @Override
        public void membershipApplied(long index, long term, Membership membership) {
            commands = System.nanoTime();
        }
    }

    private static final class ForgetsItsTimer extends Counter {
        private long dueMillis;

        @Override
        public long nextTimerMillis() {
            return dueMillis;
        }

        @Override
        public void timeReached(long index, long term, long epochMillis) {
            commands = dueMillis;
            dueMillis = epochMillis + 1_000;
        }
    }

    @Test
    void batchesMembershipsAndTimersAreChecked() {
        List<Supplier<Counter>> bugs = List.of(CountsBatches::new, UsesTheClockForMembers::new, ForgetsItsTimer::new);
        for (Supplier<Counter> bug : bugs) {
            assertThatThrownBy(() -> StateMachineSimulator.of(bug, random -> new byte[] {1})
                            .run(1, 20))
                    .hasMessageContaining("the states differ");
        }
    }

    private static class Numbers implements ResultCodec<Long> {
        @Override
        public byte[] encode(Long result) {
            return ByteBuffer.allocate(Long.BYTES).putLong(result).array();
        }

        @Override
        public Long decode(byte[] bytes) {
            return ByteBuffer.wrap(bytes).getLong();
        }
    }

    private static SessionStateMachine<Long> inSessions(StateMachine<Long> inner) {
        return new SessionStateMachine<>(inner, new Numbers());
    }

    @Test
    void commandsReachAStateMachineInsideSessions() {
        var simulator = StateMachineSimulator.of(() -> inSessions(new Counter()), StateMachineSimulatorTest::command)
                .model(() -> inSessions(new Counter()));
        assertThat(simulator.run(1, 4).commands()).isGreaterThan(100);
        simulator.invariant(sessions -> ((Counter) sessions.wrapped()).commands < 5);
        assertThatThrownBy(simulator::run).hasMessageContaining("the invariant does not hold");
    }

    @Test
    void findsBugsInsideSessions() {
        assertThat(failureOf(() -> inSessions(new UsesTheClock())))
                .startsWith("seed 1: the states differ after entry ")
                .contains(" of session ");
        assertThat(failureOf(() -> inSessions((index, term, command) -> System.nanoTime())))
                .startsWith("seed 1: the results differ at entry ");
        assertThat(failureOf(() -> inSessions(new ForgetsAField()))).contains("(restored from the snapshot of");
    }

    @Test
    void findsABugInsideSessionsThatAnotherClassWraps() {
        Supplier<StateMachine<SessionReply<Long>>> wrapper = () -> {
            SessionStateMachine<Long> sessions = inSessions((index, term, command) -> System.nanoTime());
            return (index, term, command) -> sessions.apply(index, term, command.clone());
        };
        assertThat(failureOf(wrapper)).contains("the results differ at entry ");
    }

    @Test
    void repeatedCommandsRunTheCodec() {
        Numbers broken = new Numbers() {
            @Override
            public Long decode(byte[] bytes) {
                throw new IllegalArgumentException("cannot decode");
            }
        };
        assertThat(failureOf(() -> new SessionStateMachine<>(new Counter(), broken)))
                .contains("cannot decode");
    }

    @Test
    void aRunWithoutAnExecutedCommandFails() {
        byte[] ofUnknownSession = SessionCommand.of(1_000_000, 1, 0, 0, new byte[] {1});
        assertThatThrownBy(StateMachineSimulator.of(() -> inSessions(new Counter()), random -> ofUnknownSession)::run)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("seed 1: no command took effect", "Expired");
        byte[] large = new byte[Limits.DEFAULT.maxCommandBytes()];
        assertThatThrownBy(StateMachineSimulator.of(Counter::new, random -> large)::run)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("seed 1: no command took effect", "at most");
    }

    @Test
    void commandsThatTheStateMachineIgnoresFailTheRun() {
        Supplier<Counter> rejecting = () -> new Counter() {
            @Override
            public Long apply(long index, long term, byte[] command) {
                return -7L;
            }
        };
        for (var simulator : List.of(
                StateMachineSimulator.of(rejecting, StateMachineSimulatorTest::command),
                StateMachineSimulator.of(() -> inSessions(rejecting.get()), StateMachineSimulatorTest::command))) {
            assertThatThrownBy(() -> simulator.run(1))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("the state never changed, and each result was -7");
        }
    }

    /** Its state is in no field that the simulator reads, and each result differs. */
    private static final class Database implements StateMachine<Long>, AutoCloseable {
        private final transient List<Long> rows = new ArrayList<>();
        private final transient Consumer<List<Long>> statement;
        private transient boolean closed;

        Database(Consumer<List<Long>> statement) {
            this.statement = statement;
        }

        @Override
        public void validateProposal(byte[] command) {
            assertThat(command).isNotEmpty();
        }

        @Override
        public Long apply(long index, long term, byte[] command) {
            statement.accept(rows);
            return index;
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    @Test
    void aViewShowsDifferencesOutsideTheFields() {
        List<Database> all = new ArrayList<>();
        Supplier<Database> databases = () -> {
            long own = all.size();
            all.add(new Database(rows -> rows.add(own)));
            return all.get(all.size() - 1);
        };
        assertThatThrownBy(StateMachineSimulator.of(databases, random -> new byte[1])
                        .view(each -> each.rows)::run)
                .hasMessageContaining("the states differ");
        assertThat(all).allMatch(each -> each.closed);
    }

    @Test
    void neitherDifferentResultsNorRejectionsAreAnEffect() {
        Supplier<Database> databases = () -> new Database(rows -> {});
        assertThatThrownBy(() -> StateMachineSimulator.of(databases, random -> new byte[1])
                        .view(each -> each.rows)
                        .run(1))
                .hasMessageContaining("the state never changed");
        assertThatThrownBy(() -> StateMachineSimulator.of(databases, random -> new byte[0])
                        .run(1))
                .hasMessageContainingAll("no command took effect", "validateProposal threw");
    }
}
