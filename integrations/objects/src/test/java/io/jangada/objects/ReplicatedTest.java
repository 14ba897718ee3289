package io.jangada.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.ports.FreePorts;
import io.jangada.testkit.machine.StateMachineSimulator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real member with a remote client. */
@Timeout(120)
@Deprecated
final class ReplicatedTest {
    private static final int MEBIBYTE = 1 << 20;

    static final class Board {
        final Map<String, Collection<String>> lists = new TreeMap<>();
        int count;
    }

    sealed interface Change<R> extends Command<Board, R> {}

    record Put(String key, Collection<String> values) implements Change<Collection<String>> {
        @Override
        public Collection<String> applyTo(Board board, CommandContext context) throws IOException {
            board.lists.put(key, key.equals("hashed") ? new HashSet<>(values) : values);
            if (key.equals("bad")) {
                throw new IOException("no\nroom");
            }
            return values;
        }
    }

    record Count(int eventBytes) implements Change<Integer> {
        @Override
        public Integer applyTo(Board board, CommandContext context) {
            if (eventBytes > 0) {
                context.emit("x".repeat(eventBytes));
            }
            return ++board.count;
        }
    }

    record Clocked() implements Command<Board, Boolean> {
        @Override
        public Boolean applyTo(Board board, CommandContext context) {
            board.count = (int) System.nanoTime();
            return true;
        }
    }

    record Keys() implements Query<Board, Set<String>> {
        @Override
        public Set<String> readFrom(Board board) {
            return board.lists.keySet();
        }
    }

    private final List<String> addresses = FreePorts.addresses(2);
    private final Replicated.Builder<Board> builder;

    ReplicatedTest(@TempDir Path folder) {
        builder = Replicated.builder(Board::new)
                .commands(Change.class)
                .queries(Keys.class)
                .members(addresses.get(0))
                .directory(folder)
                .serve(addresses.get(1))
                .node(node -> node.requestTimeout(Duration.ofMinutes(1)));
    }

    private static Throwable failureOf(CompletableFuture<?> call) {
        return call.handle((result, failure) -> failure).join();
    }

    @Test
    void callersCannotChangeTheReplica() throws Exception {
        try (Replicated<Board> board = builder.start()) {
            List<String> values = new ArrayList<>(List.of("a"));
            board.execute(new Put("k", values)).get().clear();
            values.clear();
            board.read(new Keys()).get().clear();
            board.read(state -> state).get().lists.clear();
            assertThat(failureOf(board.read(state -> state.lists.remove("k")))).hasMessageContaining("was undone");
            assertThat(board.read(state -> state.lists).get()).isEqualTo(Map.of("k", List.of("a")));
        }
    }

    @Test
    void mistakesFailOnlyTheirCall() throws Exception {
        try (Replicated<Board> board = builder.start();
                ReplicatedClient<Board> client = ReplicatedClient.start(addresses.subList(1, 2))) {
            for (var execute :
                    List.<Function<Command<Board, ?>, CompletableFuture<?>>>of(board::execute, client::execute)) {
                assertThat(failureOf(execute.apply(new Put("bad", Set.of("a", "b")))))
                        .hasMessage("no\nroom")
                        .isInstanceOfSatisfying(CommandFailedException.class, e -> assertThat(e.exceptionClass())
                                .isEqualTo("java.io.IOException"));
                Map.<Command<Board, ?>, String>of(
                                new Put("hashed", List.of()),
                                "Board.lists[hashed]",
                                new Clocked(),
                                "Register it",
                                new Put("sorted", new TreeSet<>(String.CASE_INSENSITIVE_ORDER)),
                                "Put.values")
                        .forEach((command, message) -> assertThat(failureOf(execute.apply(command)))
                                .isInstanceOf(CommandRejectedException.class)
                                .hasMessageContaining(message));
            }
            assertThat(failureOf(client.read(state -> 1))).hasMessageContaining("lambda");
            assertThat(failureOf(board.read(state -> board.read(new Keys()).join())))
                    .hasMessageContaining("cannot call");
            assertThat(failureOf(board.read(state -> new AtomicLong()))).isInstanceOf(ResultLostException.class);
            assertThat(client.read(new Keys()).get()).containsExactly("bad");
        }
    }

    @Test
    void aBurstWaitsAndSurvivesARestartWithANewCommand() throws Exception {
        Replicated<Board> first = builder.start();
        try (first) {
            List<CompletableFuture<Integer>> burst = Stream.generate(() -> first.execute(new Count(0)))
                    .limit(3_000)
                    .toList();
            assertThat(burst.stream().map(CompletableFuture::join).distinct()).hasSize(3_000);
        }
        assertThat(failureOf(first.execute(new Count(0)))).isInstanceOf(NodeClosedException.class);
        try (Replicated<Board> board = builder.commands(Clocked.class).start()) {
            assertThat(board.node().newestSnapshot()).isPresent();
            assertThat(board.execute(new Count(0))
                            .thenApply(any -> board.execute(new Count(0)).join())
                            .get())
                    .isEqualTo(3_002);
            assertThat(board.execute(new Clocked()).get()).isTrue();
        }
    }

    @Test
    void aFullBacklogHoldsAllCommandsExceptThoseOfTheListener() throws Exception {
        CompletableFuture<Replicated<Board>> released = new CompletableFuture<>();
        CountDownLatch delivered = new CountDownLatch(8);
        builder.onEvent(String.class, (id, event) -> {
            released.get().execute(new Put("seen", List.of())).get();
            delivered.countDown();
        });
        try (Replicated<Board> board = builder.start()) {
            for (int i = 0; i < 8; i++) {
                board.execute(new Count(MEBIBYTE)).get();
            }
            CompletableFuture<Integer> held = board.execute(new Count(0));
            board.node().barrier(Duration.ofMinutes(1)).get();
            assertThat(board.read(state -> state.count).get()).isEqualTo(8);
            released.complete(board);
            assertThat(held.get()).isEqualTo(9);
            delivered.await();
        }
    }

    @Test
    void eventsWaitForTheirCondition() throws Exception {
        AtomicInteger tests = new AtomicInteger();
        CompletableFuture<Integer> delivered = new CompletableFuture<>();
        builder.deliverEventsWhile(() -> tests.incrementAndGet() > 2)
                .onEvent(String.class, (id, event) -> delivered.complete(tests.get()));
        try (Replicated<Board> board = builder.start()) {
            board.execute(new Count(1)).get();
            assertThat(delivered.get()).isEqualTo(3);
        }
    }

    @Test
    void commandsInTheLogCannotExceedTheLimitOfTheBacklog() {
        ObjectMachine<Board> machine = new ObjectMachine<>(
                builder.onEvent(String.class, (id, event) -> {}).model());
        machine.apply(1, 1, machine.model.enableCommand());
        IntStream.range(2, 70).forEach(index -> machine.apply(index, 1, builder.encode(new Count(MEBIBYTE))));
        assertThat(machine.events.oldest(100)).hasSize(64).hasSize(machine.state.count);
        byte[] ofListener = builder.encode(new Count(1));
        ofListener[1] = RequestCodec.LISTENER_COMMAND;
        assertThat(machine.apply(70, 1, ofListener)).asString().isEqualTo("1R65");
    }

    @Test
    void theSimulatorFindsAClockAndAHashTable() {
        builder.commands(Clocked.class);
        Map.<Command<Board, ?>, String>of(
                        new Clocked(), "the states differ", new Put("hashed", List.of()), "Board.lists[hashed]")
                .forEach((command, message) -> assertThatThrownBy(
                                StateMachineSimulator.of(builder::testMachine, random -> builder.encode(command))::run)
                        .hasMessageContaining(message));
    }
}
