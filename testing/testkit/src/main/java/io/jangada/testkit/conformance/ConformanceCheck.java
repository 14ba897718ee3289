package io.jangada.testkit.conformance;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The test of one rule of a port. */
public final class ConformanceCheck {
    private final String name;
    private final Body body;
    private final Duration timeout;

    interface Body {
        void run(CheckScope scope) throws Exception;
    }

    ConformanceCheck(String name, Body body) {
        this(name, body, Duration.ofMinutes(1));
    }

    private ConformanceCheck(String name, Body body, Duration timeout) {
        this.name = name;
        this.body = body;
        this.timeout = timeout;
    }

    ConformanceCheck withTimeout(Duration value) {
        return new ConformanceCheck(name, body, value);
    }

    /** Returns the rule, as a short sentence. */
    public String name() {
        return name;
    }

    /**
     * Runs the check.
     *
     * @throws AssertionError if the implementation breaks the rule, throws an exception or exceeds the timeout
     */
    public void run() {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            try (CheckScope scope = new CheckScope()) {
                body.run(scope);
                return true;
            }
        });
        Thread thread = new Thread(task, "jangada-conformance");
        thread.setDaemon(true);
        thread.start();
        try {
            task.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e;
            while (cause instanceof ExecutionException && cause.getCause() != null) {
                cause = cause.getCause();
            }
            throw new AssertionError(
                    name + ": " + (cause instanceof AssertionError ? cause.getMessage() : cause), cause);
        } catch (TimeoutException e) {
            e.setStackTrace(thread.getStackTrace());
            throw new AssertionError(
                    name + ": timed out after " + timeout.toMillis() + " ms. The cause shows where the check waits", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The check \"" + name + "\" was interrupted", e);
        } finally {
            task.cancel(true);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
