package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.GroupErrors;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.BlockingCalls;
import io.jangada.node.LocalNode;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Takes the backups of one node. {@link io.jangada.api.RaftNode#backup} has the contract. */
record NodeBackups(LocalNode<?> node, SnapshotStore snapshots, BlockingCalls calls) {
    /** Each member reads its whole state for a comparison. */
    private static final Duration COMPARISON_LIMIT = Duration.ofHours(1);

    GroupId group() {
        return node.group().orElse(GroupId.FIRST);
    }

    /**
     * A comparison that cannot run, as on a full disk, must not prevent a backup. The second barrier lets the loop
     * publish its suspects.
     */
    CompletableFuture<InputStream> open() {
        return node.readBarrier()
                .thenCompose(index -> node.compareStates(COMPARISON_LIMIT).handle((comparison, failure) -> index))
                .thenCompose(index -> node.readBarrier())
                .thenCompose(index -> node.takeSnapshot(true))
                .thenApply(this::exportUnlessSuspect);
    }

    SnapshotMeta write(Path file) throws IOException {
        return save(() -> await(open()), file);
    }

    /** Replaces a backup, and the unfinished copies that crashes have left. */
    Path writeAgain(Path file) throws IOException {
        try (DirectoryStream<Path> earlier =
                Files.newDirectoryStream(requireNonNull(file.getParent()), file.getFileName() + "*")) {
            earlier.forEach(FolderTree::deleteIfPossible);
        }
        write(file);
        return file;
    }

    Path fileForReplaced(String name) {
        Path folder = snapshots.workFolder().orElseGet(calls::temporaryFolder);
        return folder.resolve("replaced-" + name + ".backup").toAbsolutePath();
    }

    SnapshotMeta rescue(Path file) throws IOException {
        return save(() -> export(await(node.takeSnapshot(true))), file);
    }

    SnapshotMeta save(Supplier<InputStream> content, Path file) throws IOException {
        try {
            if (Files.exists(requireNonNull(file, "file"))) {
                throw new IOException("it exists. Choose another name, or delete it");
            }
            try (InputStream in = content.get()) {
                return PortableSnapshot.save(in, file);
            }
        } catch (IOException e) {
            String message = FileErrors.explained("Cannot write the backup " + file + ": " + e.getMessage(), e);
            throw GroupErrors.named(node.group().orElse(null), new IOException(message, e));
        }
    }

    <T> T await(CompletableFuture<T> result) {
        calls.beforeWaiting(result);
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    private InputStream exportUnlessSuspect(SnapshotMeta snapshot) {
        NodeStatus status = node.status();
        if (status.isSuspect(status.raft().self())) {
            throw new SnapshotFailedException("Cannot export the snapshot: " + status.divergence(), null);
        }
        return export(snapshot);
    }

    InputStream export(SnapshotMeta snapshot) {
        InputStream content = PortableSnapshot.export(snapshots, snapshot, group());
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                try {
                    return content.read(target, from, length);
                } catch (IOException e) {
                    throw GroupErrors.named(node.group().orElse(null), e);
                }
            }

            @Override
            public void close() throws IOException {
                content.close();
            }
        };
    }
}
