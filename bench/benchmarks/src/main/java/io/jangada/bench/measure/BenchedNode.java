package io.jangada.bench.measure;

import java.io.IOException;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * One node of a library to measure. Each library has one implementation, whose main method starts it with
 * {@link NodeProgram}.
 */
public interface BenchedNode extends AutoCloseable {

    /** Returns whether this node is the leader. */
    boolean leads();

    /**
     * Replicates a command. Called only on the leader, unless the library forwards commands.
     *
     * @return completes when the leader has applied the command
     */
    CompletableFuture<?> propose(byte[] command);

    /** Returns the number of the node that accepts commands instead of this one, or 0 if that is unknown. */
    default OptionalInt redirect() {
        return OptionalInt.empty();
    }

    /** Completes when a read at this node is linearizable. */
    default CompletableFuture<?> read() {
        throw new UnsupportedOperationException("the benchmark has no reads for this library");
    }

    /** Returns the number and the checksum of the applied commands, from {@code CommandCount.toString}. */
    String state();

    /** Answers a request that only this library supports. */
    default String control(String request, String argument) throws InterruptedException {
        throw new IllegalStateException("unknown request " + request);
    }

    @Override
    void close() throws IOException;
}
