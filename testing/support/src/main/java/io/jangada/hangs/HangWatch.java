package io.jangada.hangs;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Ends the JVM of the tests and its child processes if no test starts or ends within the duration in the property
 * {@code jangada.test.limit}. It first prints the open tests and all threads.
 *
 * <p>JUnit's timeouts are not enough: they do not cover constructors, and their interrupt ends neither an endless loop
 * nor {@code CompletableFuture.join}.
 */
public final class HangWatch implements TestExecutionListener {
    private final Set<String> open = ConcurrentHashMap.newKeySet();
    private volatile long lastProgressNanos;

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        String limit = System.getProperty("jangada.test.limit");
        // A debugger runs tests without the property.
        if (limit != null) {
            Duration duration = Duration.parse(limit);
            Thread watch = new Thread(() -> watch(duration), "hang-watch");
            watch.setDaemon(true);
            watch.start();
        }
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        lastProgressNanos = System.nanoTime();
        open.add(test.getUniqueId());
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        lastProgressNanos = System.nanoTime();
        open.remove(test.getUniqueId());
    }

    private void watch(Duration limit) {
        while (open.isEmpty() || System.nanoTime() - lastProgressNanos < limit.toNanos()) {
            LockSupport.parkNanos(limit.toNanos() / 10);
        }
        // Surefire redirects System.err to a buffer, which the halt would discard.
        report(limit, new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        Runtime.getRuntime().halt(1);
    }

    private void report(Duration limit, PrintStream out) {
        Thread.getAllStackTraces().forEach((thread, frames) -> {
            out.println(thread.getName() + ": " + thread.getState());
            for (StackTraceElement frame : frames) {
                out.println("    at " + frame);
            }
        });
        out.println("A test hangs: none has started or ended for " + limit + ". The threads are above. Open tests:");
        open.stream().sorted().forEach(out::println);
    }
}
