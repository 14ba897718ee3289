package io.jangada.testkit.sim;

import io.jangada.api.RaftNode;
import io.jangada.api.spi.Backup;
import io.jangada.api.spi.Transport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A running node. The simulator calls its parts one by one, instead of their production threads.
 *
 * <p>This interface, {@link RaftNode} and the ports are all that the simulator knows of the code under test.
 */
public interface SimProcess {

    /** The parts of a node that have their own thread in production. */
    enum Part {
        /** Runs the protocol. */
        LOOP,
        /** Writes the log. */
        JOURNAL,
        /** Calls the state machine. */
        APPLY,
        /** Does work that is not urgent. */
        BACKGROUND,
        /** Writes snapshots. */
        SNAPSHOT
    }

    /**
     * Runs one turn of a part. Returns the latest time of the next turn on the node's clock, or {@link Long#MAX_VALUE}
     * for none.
     */
    long run(Part part, long nowNanos);

    /** Sets a signal to be called whenever the part has new work. Must be set before the first turn. */
    void onWork(Part part, Runnable signal);

    /** Returns the node for its users. */
    RaftNode<Long> node();

    /**
     * Starts {@link RaftNode#rollBack} without blocking. The result is the index at which the state is replaced.
     *
     * @param reader runs the calls of the backup
     * @throws UnsupportedOperationException if the node cannot restore backups
     */
    default CompletableFuture<Long> restore(Backup backup, Executor reader, Duration timeout) {
        throw new UnsupportedOperationException(getClass() + " cannot restore backups");
    }

    /** Starts the leadership transfer that precedes the close of a node. The future completes when it has ended. */
    default CompletableFuture<Void> prepareClose() {
        return CompletableFuture.completedFuture(null);
    }

    /** See {@code LocalNode.allMembersUpgraded}. */
    default CompletableFuture<Boolean> allMembersUpgraded() {
        return CompletableFuture.completedFuture(false);
    }

    /** Starts a node on a machine. */
    @FunctionalInterface
    interface Factory {
        SimProcess start(Machine machine);

        /**
         * Returns the transport that the groups of a host share, in simulations with {@link Activity#HOSTS}. To inject
         * a fault into the host, wrap the network.
         */
        default Transport hostTransport(Transport network) {
            return network;
        }
    }
}
