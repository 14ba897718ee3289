package io.jangada.verify.hosts;

import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.NodeId;
import io.jangada.node.SnapshotPolicy;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * A program that compiles with the last release and with this build. It proposes the numbers 1, 2, 3 and so on to each
 * of its groups, and prints each number that all groups have acknowledged.
 *
 * <p>The arguments are {@code host} or {@code node}, the id of this member, a number that identifies this start, and
 * the addresses of all members. The input has one command in each line, and each response starts with that command:
 *
 * <ul>
 *   <li>{@code snapshot} takes a snapshot of each group.
 *   <li>{@code export} saves backups in the folder {@code restored}. A program that runs there starts from them.
 *   <li>{@code state} stops the proposals, and prints the state of all groups.
 *   <li>{@code close} ends the program.
 * </ul>
 */
public final class SequenceProgram {
    static final int MAX_STARTS = 32;
    static final int GROUPS_OF_A_HOST = 6;

    private final List<RaftNode<Long>> nodes = new ArrayList<>();
    private final List<Sequences> states = new ArrayList<>();
    private final int start;
    private volatile boolean stopped;

    private SequenceProgram(int start) {
        this.start = start;
    }

    public static void main(String[] args) throws Exception {
        int self = Integer.parseInt(args[1]);
        List<String> addresses = List.of(args).subList(3, args.length);
        SequenceProgram program = new SequenceProgram(Integer.parseInt(args[2]));
        AutoCloseable member = args[0].equals("host") ? program.host(self, addresses) : program.node(self, addresses);
        Thread writer = new Thread(program::propose);
        writer.setDaemon(true);
        writer.start();
        Scanner in = new Scanner(System.in, StandardCharsets.UTF_8);
        for (String line = in.nextLine(); !line.equals("close"); line = in.nextLine()) {
            if (line.equals("state")) {
                program.stopped = true;
                writer.join();
                System.out.println("state " + program.read());
            } else {
                program.takeSnapshots(line.equals("export"));
                System.out.println(line + " done");
            }
        }
        member.close();
    }

    private RaftHost host(int self, List<String> addresses) throws IOException {
        RaftHost host = RaftHost.builder()
                .secret(Path.of(System.getProperty("secret")))
                .self(NodeId.of(self), addresses.get(self - 1))
                .directory(Path.of("data-" + self))
                .start();
        for (int group = 1; group <= GROUPS_OF_A_HOST; group++) {
            Sequences state = new Sequences(nodes.size(), start);
            start(host.group(new GroupId(group), state), state, self, addresses);
        }
        return host;
    }

    private RaftNode<Long> node(int self, List<String> addresses) throws IOException {
        Sequences state = new Sequences(nodes.size(), start);
        Jangada<Long> builder = Jangada.builder(state)
                .secret(Path.of(System.getProperty("secret")))
                .self(NodeId.of(self), addresses.get(self - 1))
                .directory(Path.of("data-" + self));
        start(builder, state, self, addresses);
        return nodes.get(0);
    }

    /** A stopped member soon misses more entries than the others keep, so it needs a snapshot of another release. */
    private void start(Jangada<Long> builder, Sequences state, int self, List<String> addresses) throws IOException {
        for (int peer = 1; peer <= addresses.size(); peer++) {
            if (peer != self) {
                builder.peer(NodeId.of(peer), addresses.get(peer - 1));
            }
        }
        builder.snapshots(new SnapshotPolicy(20, 1 << 20)).snapshotLimits(new SnapshotLimits(5, 1 << 20, 100 << 20));
        Path backup = Path.of("backup-" + nodes.size());
        nodes.add((Files.exists(backup) ? builder.initialState(backup) : builder).start());
        states.add(state);
    }

    private void takeSnapshots(boolean export) throws IOException {
        for (int group = 0; group < nodes.size(); group++) {
            RaftNode<Long> node = nodes.get(group);
            repeat(node::readBarrier);
            repeat(node::takeSnapshot);
            if (export) {
                try (InputStream snapshot = repeat(node::openBackup)) {
                    Files.copy(
                            snapshot,
                            Files.createDirectories(Path.of("restored")).resolve("backup-" + group));
                }
            }
        }
    }

    private void propose() {
        for (long number = 1; !stopped; number++) {
            byte[] command =
                    ByteBuffer.allocate(12).putInt(start).putLong(number).array();
            for (RaftNode<Long> node : nodes) {
                long last = repeat(() -> node.propose(command));
                if (last != number) {
                    System.out.println("lost: the command " + number + " follows " + last);
                }
            }
            System.out.println("acknowledged " + start + " " + number);
            LockSupport.parkNanos(20_000_000);
        }
    }

    private List<String> read() {
        List<String> texts = new ArrayList<>();
        for (int group = 0; group < nodes.size(); group++) {
            RaftNode<Long> node = nodes.get(group);
            long[] last = states.get(group).last;
            texts.add(repeat(() -> node.read(() -> Arrays.toString(last))));
        }
        return texts;
    }

    private static <T> T repeat(Supplier<CompletableFuture<T>> call) {
        while (true) {
            try {
                return call.get().join();
            } catch (CompletionException e) {
                LockSupport.parkNanos(50_000_000);
            }
        }
    }

    /** The last number of each start. It accepts only the next one, so it ignores a repetition and shows a loss. */
    private static final class Sequences implements StateMachine<Long> {
        private final long[] last = new long[MAX_STARTS];
        private final int group;
        /** Each snapshot names the start that took it. */
        private final int ownStart;

        Sequences(int group, int ownStart) {
            this.group = group;
            this.ownStart = ownStart;
        }

        @Override
        public Long apply(long index, long term, byte[] command) {
            ByteBuffer fields = ByteBuffer.wrap(command);
            int start = fields.getInt();
            if (fields.getLong() == last[start] + 1) {
                last[start]++;
            }
            return last[start];
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            ByteBuffer bytes = ByteBuffer.allocate(MAX_STARTS * Long.BYTES);
            bytes.asLongBuffer().put(last);
            return Optional.of(new StateSnapshot() {
                @Override
                public void writeTo(OutputStream out) throws IOException {
                    out.write(ownStart);
                    out.write(bytes.array());
                }

                @Override
                public void close() {}
            });
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            System.out.println("group " + group + " restored from start " + state.read());
            ByteBuffer.wrap(state.readAllBytes()).asLongBuffer().get(last);
        }
    }
}
