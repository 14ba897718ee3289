package io.jangada.bench.routes;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.bench.etcd.Answers;
import io.jangada.bench.measure.FreePorts;
import io.jangada.bench.measure.Load;
import io.jangada.embedded.EmbeddedJangada;
import io.jangada.testkit.cluster.TestCluster;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Uses the library as an application does, in steps that {@link LibraryRoutes} times. Each step waits for one byte of
 * standard input, and prints one line at its end. The arguments are a folder, the name of a use, and its setting.
 */
final class SteppedProgram {
    static final String DONE = "step done: ";

    private SteppedProgram() {}

    public static void main(String[] arguments) {
        try {
            run(Path.of(arguments[0]), arguments);
        } catch (IOException | RuntimeException | LinkageError e) {
            // Spring does not print its failures without a logger, and the threads of a node keep the JVM alive.
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static void run(Path folder, String[] arguments) throws IOException {
        awaitStep();
        switch (arguments[1]) {
            case "embedded" -> embedded(folder, arguments[2].equals("folder"));
            case "test-cluster" -> testCluster();
            case "spring" -> SpringProgram.run(folder, false);
            case "starter" -> SpringProgram.run(folder, true);
            case "restore" -> restore(folder, Integer.parseInt(arguments[2]));
            default -> throw new IllegalArgumentException("unknown use: " + arguments[1]);
        }
    }

    static void endStep(Object result) throws IOException {
        System.out.println(DONE + result);
        awaitStep();
    }

    private static void awaitStep() throws IOException {
        if (System.in.read() < 0) {
            throw new EOFException("the benchmark has ended");
        }
    }

    private static void embedded(Path folder, boolean durable) throws IOException {
        for (String name : List.of("first", "second")) {
            EmbeddedJangada.Builder builder = EmbeddedJangada.builder();
            try (EmbeddedJangada server = (durable ? builder.dataFolder(folder.resolve(name)) : builder).start()) {
                endStep(server.endpoint().getPort());
            }
            endStep("closed");
        }
    }

    private static void testCluster() throws IOException {
        for (int start = 0; start < 2; start++) {
            try (TestCluster<Integer, SizedState> cluster = TestCluster.of(3, SizedState::new)) {
                Answers.requireEqual("the result", cluster.propose("1"), 1);
                endStep("started");
            }
            endStep("closed");
        }
    }

    private static void restore(Path folder, int bytes) throws IOException {
        Path backup = folder.resolve("backup");
        SizedState state = new SizedState();
        try (RaftNode<Integer> node = onlyMember(state, folder.resolve("first")).start()) {
            resize(node, bytes);
            node.backup(backup);
            endStep("saved");
            resize(node, 1);
            endStep("changed");
            try (InputStream content = Files.newInputStream(backup)) {
                node.rollBack(content, Duration.ofMinutes(5));
            }
            Answers.requireEqual("the restored size", node.read(state::size).join(), bytes);
            endStep("rolled back");
        }
        endStep("closed");
        SizedState empty = new SizedState();
        try (RaftNode<Integer> node =
                onlyMember(empty, folder.resolve("second")).initialState(backup).start()) {
            Answers.requireEqual("the restored size", node.read(empty::size).join(), bytes);
            endStep("started");
        }
        endStep("closed");
    }

    private static Jangada<Integer> onlyMember(SizedState state, Path folder) throws IOException {
        return Jangada.builder(state).members(freeAddress()).directory(folder);
    }

    static String freeAddress() throws IOException {
        return "127.0.0.1:" + FreePorts.take(1).getFirst();
    }

    static void resize(RaftNode<?> node, int bytes) {
        byte[] command = Integer.toString(bytes).getBytes(StandardCharsets.UTF_8);
        Answers.require(Objects.equals(node.propose(command).join(), bytes), "the state has another size");
    }

    /** A state machine whose snapshots have a chosen size. Each command is the new size, as a decimal number. */
    static final class SizedState implements StateMachine<Integer> {
        private int size;

        int size() {
            return size;
        }

        @Override
        public Integer apply(long index, long term, byte[] command) {
            size = Integer.parseInt(new String(command, StandardCharsets.UTF_8));
            return size;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(new Noise(size));
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            size = Math.toIntExact(state.transferTo(OutputStream.nullOutputStream()));
        }
    }

    private record Noise(int bytes) implements StateSnapshot {
        @Override
        public boolean isFrozen() {
            return true;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            byte[] block = Load.randomBytes(1 << 20);
            for (int rest = bytes; rest > 0; rest -= block.length) {
                out.write(block, 0, Math.min(rest, block.length));
            }
        }

        @Override
        public void close() {}
    }
}
