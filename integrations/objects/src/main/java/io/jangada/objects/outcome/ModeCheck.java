package io.jangada.objects.outcome;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Fails the start of a member whose snapshot is from the other mode. The node reads it only after its own start. */
public final class ModeCheck {
    static final int MAGIC = 0x4A4F424A;

    private final CompletableFuture<String> problem = new CompletableFuture<>();

    static String otherFormat(int found, int expected) {
        if (found != '1' && found != OutcomeMachine.FORMAT) {
            return "The snapshot is not from a replicated object in format " + (char) expected
                    + ". Use the program that wrote it";
        }
        String writer = found == '1' ? "Replicated.builder" : "Replicated.transactional";
        return "The data was written with " + writer + ", and the other mode cannot use it. Start it with " + writer
                + (found == '1' ? ", or convert a backup with convertBackup on the builder" : "")
                + ". Do not use skipEntries";
    }

    /** Reads the start of a snapshot, and throws an exception unless it has this format. */
    public void read(DataInputStream in, int expected) throws IOException {
        int found = in.readInt() == MAGIC ? in.readByte() : 0;
        found = found == ObjectVersion.MIGRATED ? OutcomeMachine.FORMAT : found;
        boolean ofOtherMode = found != expected && (found == '1' || found == OutcomeMachine.FORMAT);
        problem.complete(ofOtherMode ? otherFormat(found, expected) : "");
        if (found != expected) {
            throw new IOException(otherFormat(found, expected));
        }
    }

    /** Waits until a started node has read the start of its snapshot. If it is of the other mode, closes the node. */
    public <N extends RaftNode<?>> N checked(N node) throws IOException {
        if (node.newestSnapshot().isEmpty()) {
            return node;
        }
        Consumer<NodeStatus> listener = status -> {
            if (status.failure() != null || status.ready() || status.health() == NodeStatus.Health.CLOSED) {
                problem.complete("");
            }
        };
        node.onStatusChange(listener);
        // A node whose snapshot is damaged waits for one from the leader.
        String found = problem.completeOnTimeout("", 5, TimeUnit.SECONDS).join();
        node.removeStatusListener(listener);
        if (!found.isEmpty()) {
            node.close();
            throw new IOException(found);
        }
        return node;
    }
}
