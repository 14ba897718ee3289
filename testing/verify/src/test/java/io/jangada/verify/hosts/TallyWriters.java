package io.jangada.verify.hosts;

import io.jangada.api.GroupId;
import io.jangada.remote.RemoteHosts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Writers that send one command after another to each {@link Tally}. The result of a writer's n-th command must be n: a
 * lost command makes it smaller, and a doubled one larger. Thread-safe.
 */
final class TallyWriters implements AutoCloseable {
    private static final int COMMAND_BYTES = 256;

    /** Limits the load, so that moves and restarts get CPU time. */
    private static final long PAUSE_MILLIS = Boolean.getBoolean("jangada.long") ? 200 : 1_000;

    private final RemoteHosts<String> hosts;
    private final List<Writer> writers = new ArrayList<>();
    private final ScheduledExecutorService pauses = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong longestNanos = new AtomicLong();
    private volatile boolean stopping;

    private record Writer(GroupId group, int number, AtomicLong acknowledged, CompletableFuture<Boolean> end) {}

    /** Starts the writers of the groups from 1 to this number. */
    TallyWriters(RemoteHosts<String> hosts, int groups) {
        this.hosts = hosts;
        for (int i = 0; i < groups * Tally.WRITERS; i++) {
            GroupId group = new GroupId(1 + i / Tally.WRITERS);
            writers.add(new Writer(group, i % Tally.WRITERS, new AtomicLong(), new CompletableFuture<>()));
        }
        writers.forEach(this::write);
    }

    private void write(Writer writer) {
        byte[] command = new byte[COMMAND_BYTES];
        command[0] = (byte) writer.number;
        long start = System.nanoTime();
        hosts.group(writer.group).propose(command).whenComplete((result, failure) -> {
            longestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
            long expected = writer.acknowledged.get() + 1;
            if (failure != null || Long.parseLong(result) != expected) {
                String what = "Command " + expected + " of writer " + writer.number + " in group " + writer.group;
                writer.end.completeExceptionally(new AssertionError(what + " has the result " + result, failure));
                return;
            }
            writer.acknowledged.set(expected);
            if (stopping) {
                writer.end.complete(true);
            } else {
                pauses.schedule(() -> write(writer), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    /** Returns the number of acknowledged commands of each writer. Throws if a writer has failed. */
    long[] progress() {
        writers.forEach(writer -> writer.end.getNow(false));
        return writers.stream().mapToLong(writer -> writer.acknowledged.get()).toArray();
    }

    /** Returns whether each writer has completed this many commands since an earlier {@link #progress}. */
    boolean haveAdvanced(long[] earlier, int commands) {
        long[] now = progress();
        return IntStream.range(0, now.length).allMatch(i -> now[i] >= earlier[i] + commands);
    }

    /** Returns the counts that the tally of a group must have after {@link #stop}. */
    String expectedCounts(int group) {
        return writers.subList((group - 1) * Tally.WRITERS, group * Tally.WRITERS).stream()
                .map(Writer::acknowledged)
                .toList()
                .toString();
    }

    long longestMillis() {
        return TimeUnit.NANOSECONDS.toMillis(longestNanos.get());
    }

    /** Waits for the last command of each writer. */
    void stop() {
        stopping = true;
        writers.forEach(writer -> writer.end.join());
    }

    @Override
    public void close() {
        pauses.shutdownNow();
    }
}
