package io.jangada;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.config.SnapshotLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Starts nodes in a folder, and closes them. */
final class Nodes implements AutoCloseable {
    final Path folder;
    private final List<RaftNode<?>> started = new ArrayList<>();
    private final LocalNetwork network = new LocalNetwork();

    Nodes(Path folder) {
        this.folder = folder;
    }

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    static Throwable failure(CompletableFuture<?> future) {
        return requireNonNull(future.handle((result, failure) -> failure).join(), "the request has succeeded");
    }

    /** Closes all nodes, and starts an only member. */
    <R> RaftNode<R> restart(StateMachine<R> machine) throws IOException {
        close();
        return start(1, Jangada.builder(machine));
    }

    <R> RaftNode<R> start(int id, Jangada<R> builder) throws IOException {
        RaftNode<R> node = builder.network(network)
                .self(id, "n" + id + ":1")
                .directory(folder.resolve("n" + id))
                .snapshotLimits(SnapshotLimits.DEFAULT.withTrailingEntries(0))
                .requestTimeout(Duration.ofMinutes(1))
                .start();
        started.add(node);
        return node;
    }

    Path export(RaftNode<?> node) throws IOException {
        try (InputStream in = node.exportSnapshot(node.takeSnapshot().join())) {
            Files.copy(in, folder.resolve("backup"));
            return folder.resolve("backup");
        }
    }

    @Override
    public void close() {
        started.forEach(RaftNode::close);
        started.clear();
    }
}
