package io.jangada.examples;

import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Scanner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A map in memory, with snapshots. The command "key=value" returns the previous value, or "" if there was none. */
public final class ReplicatedMap implements StateMachine<String> {
    /** Sorted, so that equal maps have equal snapshots on all nodes. */
    private final TreeMap<String, String> values = new TreeMap<>();

    @Override
    public String apply(long index, long term, byte[] command) {
        String[] parts = new String(command, StandardCharsets.UTF_8).split("=", 2);
        if (parts.length < 2) {
            throw new IllegalArgumentException("Unknown command"); // Stops the node: a later version may execute it.
        }
        String previous = values.put(parts[0], parts[1]);
        return previous == null ? "" : previous;
    }

    /** Returns the value of a key, or null. Call it in {@code RaftNode.read}, on the thread that calls apply. */
    public @Nullable String get(String key) {
        return values.get(key);
    }

    /** Copies the map. Commands wait for this method, but not while {@code writeTo} writes the copy. */
    @Override
    public Optional<StateSnapshot> snapshot() {
        return Optional.of(new Copy(new TreeMap<>(values)));
    }

    /** Lets the members find out if their maps differ. */
    @Override
    public Optional<StateSnapshot> stateForDigest() {
        return snapshot();
    }

    /** Replaces the map by a snapshot: after a restart, or if this node has missed too many commands. */
    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        DataInputStream in = new DataInputStream(state);
        values.clear();
        for (int left = in.readInt(); left > 0; left--) {
            values.put(readText(in), readText(in));
        }
    }

    private static String readText(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
    }

    private record Copy(Map<String, String> values) implements StateSnapshot {
        /** Lets commands continue while the node writes this copy. */
        @Override
        public boolean isFrozen() {
            return true;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(values.size());
            for (Map.Entry<String, String> each : values.entrySet()) {
                writeText(data, each.getKey());
                writeText(data, each.getValue());
            }
            data.flush();
        }

        private static void writeText(DataOutputStream out, String text) throws IOException {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            out.writeInt(bytes.length);
            out.write(bytes);
        }

        @Override
        public void close() {}
    }

    /**
     * Starts a node. Type {@code key=value} to set a value and {@code key} to read it.
     *
     * @param args this node's address, then all addresses with commas
     */
    public static void main(String[] args) throws Exception {
        String name = args[0].replace(':', '-');
        ReplicatedMap map = new ReplicatedMap();
        Jangada<String> builder = Jangada.builder(map)
                .members(MemberList.of(List.of(args[1].split(","))).self(args[0]))
                .directory(Path.of("map-" + name))
                .requestTimeout(Duration.ofMinutes(1)); // Time to start the other nodes.
        try (RaftNode<String> node = builder.start();
                Scanner in = new Scanner(System.in, StandardCharsets.UTF_8)) {
            while (in.hasNextLine()) {
                String line = in.nextLine();
                CompletableFuture<@Nullable String> answer = line.contains("=")
                        ? node.propose(line.getBytes(StandardCharsets.UTF_8))
                        : node.read(() -> map.get(line));
                // A failed request does not end the node, which the group may need for its quorum.
                System.out.println(answer.exceptionally(Throwable::toString).get());
            }
        }
    }
}
