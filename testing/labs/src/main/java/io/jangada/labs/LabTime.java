package io.jangada.labs;

import io.jangada.api.spi.Clock;
import io.jangada.node.LocalNode;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The clock, timers and threads of a lab, in virtual ({@link VirtualTime}) or real time ({@link RealTime}).
 *
 * <p>Scenarios are ordinary blocking code against this interface and run in both. Only threads started by {@link #run}
 * and {@link #spawn} may sleep and await. When the lab ends, these methods throw {@link LabEnded}. If other code
 * interrupts one of these threads, the lab fails.
 */
public interface LabTime extends AutoCloseable {

    /** A thread of a scenario. */
    interface LabThread {
        /** Waits until the thread has ended. Throws the exception that ended it, which also fails the lab. */
        void join();
    }

    /** A running node. */
    interface RunningNode {
        /** Stops the node. When this method returns, none of its workers is running. */
        void stop();
    }

    /** A channel with its consumer. */
    interface Consumption extends ApplyChannel {
        /** Starts to pass messages to the consumer. */
        void begin();
    }

    /** A scheduled action. */
    interface Alarm {
        /** Cancels the action. It may still run. */
        void cancel();
    }

    /** Returns whether this is real time. If so, asking another thread takes longer than using a known answer. */
    boolean isReal();

    /** Returns the clock of the lab. */
    Clock clock();

    /** Returns the nanoseconds since the start of the lab. */
    long elapsedNanos();

    /**
     * Runs the body as the first thread of the lab, then closes the lab. May be called once.
     *
     * @throws RuntimeException the exception thrown by the body or passed to {@link #fail}; a {@link LabEnded} if the
     *     lab was closed before the body had ended
     */
    void run(Runnable body);

    /** Starts a thread of the scenario. */
    LabThread spawn(String name, Runnable body);

    /** Waits for this number of milliseconds. */
    void sleep(long millis);

    /** Waits for a future. Throws its exception, unwrapped if it is unchecked. */
    <T> T await(CompletableFuture<T> future);

    /** Schedules an action after this number of nanoseconds. It must not block. */
    Alarm after(long delayNanos, Runnable action);

    /** Schedules an action after the shortest delay of a message. It must not block. */
    void hop(Runnable action);

    /**
     * Creates a channel whose messages are passed to this consumer one by one, on a separate thread. The consumer must
     * not block.
     */
    Consumption consumption(String name, Consumer<ApplyMsg> consumer);

    /** Starts the workers of a node. */
    RunningNode start(LocalNode<?> node);

    /**
     * Fails the lab: {@link #run} throws this exception as soon as possible. Only the first one counts. Thread-safe.
     */
    void fail(Throwable cause);

    /** Ends all threads of the lab and stops its nodes. */
    @Override
    void close();
}
