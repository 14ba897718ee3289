package io.jangada.testkit.conformance;

import static java.util.Objects.requireNonNull;

import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.Storage;
import io.jangada.session.DurableStateMachine;
import java.io.Closeable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * The checks that an implementation of a port must pass. Works with any test framework. Immutable.
 *
 * <pre>{@code
 * ConformanceSuite.forLogStore(folder -> new MyLog(folder)).run();
 * }</pre>
 */
public final class ConformanceSuite {
    private final List<ConformanceCheck> checks;

    private ConformanceSuite(List<ConformanceCheck> checks) {
        this.checks = checks;
    }

    /** Returns the suite for a log store. It does not cover the repair of damaged logs, which is optional. */
    public static ConformanceSuite forLogStore(StoreFixture<? extends Storage> fixture) {
        return new ConformanceSuite(new LogChecks(requireNonNull(fixture, "fixture")).all());
    }

    /** Returns the suite for a snapshot store that supports snapshots as streams. */
    public static ConformanceSuite forSnapshotStore(StoreFixture<? extends SnapshotStore> fixture) {
        return new ConformanceSuite(new SnapshotChecks(requireNonNull(fixture, "fixture")).forStreams());
    }

    /** Returns the suite for a snapshot store that also supports {@link StateSnapshot#files}. */
    public static ConformanceSuite forSnapshotStoreWithFiles(StoreFixture<? extends SnapshotStore> fixture) {
        return new ConformanceSuite(new SnapshotChecks(requireNonNull(fixture, "fixture")).forStreamsAndFiles());
    }

    /** Returns the suite for a transport. It tolerates lost, repeated, delayed and reordered messages. */
    public static ConformanceSuite forTransport(TransportFixture fixture) {
        return new ConformanceSuite(new TransportChecks(requireNonNull(fixture, "fixture")).all());
    }

    /** Returns the suite for an executor. The caller shuts the executor down afterwards. */
    public static ConformanceSuite forExecutor(Executor executor) {
        return new ConformanceSuite(new ExecutorChecks(requireNonNull(executor, "executor")).all());
    }

    /**
     * Returns the suite for a state machine with durable storage. Closing it must keep its last batch.
     *
     * @param commands returns a command that changes the state, for each number from 1 on
     * @param state returns the whole data of a state machine, as a value with {@code equals}
     */
    public static <M extends DurableStateMachine<?> & Closeable> ConformanceSuite forDurableStateMachine(
            StoreFixture<M> fixture, IntFunction<byte[]> commands, Function<M, ?> state) {
        return new ConformanceSuite(new MachineChecks<>(
                        requireNonNull(fixture, "fixture"),
                        requireNonNull(commands, "commands"),
                        requireNonNull(state, "state"))
                .all());
    }

    /** Returns this suite with another time limit for each check. The default is one minute. */
    public ConformanceSuite withTimeout(Duration timeout) {
        if (requireNonNull(timeout, "timeout").isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("timeout is " + timeout + "; it must be positive");
        }
        return new ConformanceSuite(
                checks.stream().map(check -> check.withTimeout(timeout)).toList());
    }

    /** Returns the checks, to run them as separate tests, one at a time. */
    public List<ConformanceCheck> checks() {
        return checks;
    }

    /**
     * Runs all checks.
     *
     * @throws AssertionError if at least one fails. The message lists the failures
     */
    public void run() {
        List<AssertionError> failures = new ArrayList<>();
        StringBuilder lines = new StringBuilder();
        for (ConformanceCheck check : checks) {
            try {
                check.run();
            } catch (AssertionError e) {
                failures.add(e);
                lines.append("\n  ").append(e.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            AssertionError all =
                    new AssertionError(failures.size() + " of " + checks.size() + " checks failed:" + lines);
            failures.forEach(all::addSuppressed);
            throw all;
        }
    }
}
