package io.jangada.objects.outcome;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.StringNode;

/** Counts the runs, the failures and the time of each registered class of commands. Thread-safe. */
public final class CommandCounters {
    /** All other names share one counter, so that a client cannot fill the memory. */
    private static final String UNREGISTERED = "(unregistered)";

    /** Converts the numbers of one class. */
    public interface Reader<T> {
        T of(long runs, long failures, long nanos);
    }

    private static final class Counter {
        long runs;
        long failures;
        long nanos;
    }

    private final Map<String, Counter> byName = new TreeMap<>();
    private final Map<ByteBuffer, Counter> byJson = new HashMap<>();
    private final Counter unregistered = new Counter();
    private final LongSupplier nanoTime;
    private final long limitNanos;

    /** The counter of the latest run, or null if its request is no command or its failure is counted. */
    private @Nullable Counter latest;

    private @Nullable UserCall running;

    /** @param limitNanos the time limit of a command */
    public CommandCounters(Collection<String> names, LongSupplier nanoTime, long limitNanos) {
        this.nanoTime = nanoTime;
        this.limitNanos = limitNanos;
        byName.put(UNREGISTERED, unregistered);
        for (String name : names) {
            byJson.put(
                    nameAt(TimerRows.bytesOf(StringNode.valueOf(name)), 1),
                    byName.computeIfAbsent(name, any -> new Counter()));
        }
    }

    /** Returns the bytes up to the end of a JSON string. */
    private static ByteBuffer nameAt(byte[] json, int start) {
        int end = start;
        while (end < json.length && json[end] != '"') {
            end += json[end] == '\\' ? 2 : 1;
        }
        return ByteBuffer.wrap(json, start, Math.min(end, json.length) - start);
    }

    /** Records the start of a run. A previous run that has not ended was abandoned. */
    public synchronized void started(byte[] request, UserCall call) {
        end(true);
        int start = RequestCodec.HEADER_BYTES;
        boolean isCommand = request.length > start + 2 && request[start] == '[';
        latest = isCommand ? byJson.getOrDefault(nameAt(request, start + 2), unregistered) : null;
        running = call;
    }

    /** Records the end of a run, unless it has been counted as abandoned. */
    public synchronized void ended(UserCall call, CommandEffect effect) {
        if (call.equals(running)) {
            end(call.isAbandoned() || effect.kind() != RequestCodec.Reply.RESULT);
        }
    }

    /** Counts the latest run as a failure, unless it is one already. */
    public synchronized void rejected() {
        if (latest != null) {
            latest.failures++;
            latest = null;
        }
    }

    private void end(boolean failed) {
        if (running != null && latest != null) {
            latest.runs++;
            latest.nanos += running.isAbandoned() ? limitNanos : nanoTime.getAsLong() - running.startNanos;
            if (failed) {
                rejected();
            }
        }
        running = null;
    }

    /** Returns the numbers by the stored names of the classes. */
    public synchronized <T> Map<String, T> read(Reader<T> reader) {
        if (running != null && running.isAbandoned()) {
            end(true); // It may never return.
        }
        Map<String, T> all = new TreeMap<>();
        byName.forEach((name, each) -> all.put(name, reader.of(each.runs, each.failures, each.nanos)));
        return all;
    }
}
