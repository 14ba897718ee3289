package io.jangada.coordination;

import static java.util.Objects.requireNonNull;

import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.coordination.state.StateLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A small map of texts that all instances share. Each operation is linearizable and takes effect once.
 *
 * <p>A key has 1 to 200 characters, and a value at most 16,384. Thread-safe. The methods fail as {@link Coordination}
 * describes.
 */
public final class SharedMap {
    /** The registration of a listener. */
    public static final class Subscription implements AutoCloseable {
        private final Runnable stop;

        private Subscription(Runnable stop) {
            this.stop = stop;
        }

        /** Stops the calls of the listener. A call that is in progress continues. */
        @Override
        public void close() {
            stop.run();
        }
    }

    private final Instance instance;
    private final String name;
    private final boolean owned;
    private final long untilMillis;

    SharedMap(Instance instance, String name, boolean owned, long untilMillis) {
        this.instance = instance;
        this.name = name;
        this.owned = owned;
        this.untilMillis = untilMillis;
    }

    /**
     * Returns a view of this map whose writes create entries that end with the lease of this instance. A later write of
     * the key replaces that lifetime by its own.
     */
    public SharedMap owned() {
        return new SharedMap(instance, name, true, untilMillis);
    }

    /**
     * Returns a view of this map whose writes create entries that end at a time of {@link Coordination#now}. A later
     * write of the key replaces that lifetime by its own.
     */
    public SharedMap until(Instant end) {
        Duration since1970 = Duration.between(Instant.EPOCH, requireNonNull(end, "end"));
        return new SharedMap(instance, name, owned, Math.max(0, TimeUnit.MILLISECONDS.convert(since1970)));
    }

    /** Returns the value of a key, or null if it has none. */
    public @Nullable String get(String key) {
        return instance.query(new GroupRequest.GetValue(name, Instance.name("key", key)))
                .text();
    }

    /** Returns a copy of all entries. */
    public SortedMap<String, String> entries() {
        SortedMap<String, String> entries = new TreeMap<>();
        for (GroupAnswer.Row row : instance.query(new GroupRequest.GetMap(name)).rows()) {
            entries.put(row.name(), requireNonNull(row.text()));
        }
        return entries;
    }

    /** Sets the value of a key. Returns the previous value, or null if there was none. */
    public @Nullable String put(String key, String value) {
        return write(key, false, null, requireNonNull(value, "value")).text();
    }

    /** Sets the value of a key that has none, and returns null. Otherwise returns the value that the key keeps. */
    public @Nullable String putIfAbsent(String key, String value) {
        return write(key, true, null, requireNonNull(value, "value")).text();
    }

    /** Removes a key. Returns its value, or null if it had none. */
    public @Nullable String remove(String key) {
        return write(key, false, null, null).text();
    }

    /**
     * Sets the value of a key if it is the expected one, and returns whether it was.
     *
     * @param expected null if the key must be absent
     * @param value null to remove the key
     */
    public boolean compareAndSet(String key, @Nullable String expected, @Nullable String value) {
        return write(key, true, expected, value).status() == GroupAnswer.Status.DONE;
    }

    /**
     * Repeats {@link #compareAndSet} in the background until the group answers. It follows each write of this instance
     * that has failed before, so it can undo one with an unknown outcome. A member continues after a restart.
     *
     * @param expected a value that the key never gets again, because a restart can repeat the operation
     * @throws IllegalStateException if this view is {@link #owned}, or if 4,096 such operations have no answer
     */
    public void compareAndSetLater(String key, String expected, @Nullable String value) {
        requireShort("expected", requireNonNull(expected, "expected"));
        requireShort("value", value);
        if (owned) {
            throw new IllegalStateException("Cannot write an owned entry later: its lease can end. Use compareAndSet");
        }
        instance.client.repeat(
                new GroupRequest.Put(name, Instance.name("key", key), true, expected, value, 0, untilMillis));
    }

    private GroupAnswer write(String key, boolean compares, @Nullable String expected, @Nullable String value) {
        Instance.name("key", key);
        requireShort("expected", expected);
        requireShort("value", value);
        if (!owned || value == null) {
            return instance.command(new GroupRequest.Put(name, key, compares, expected, value, 0, untilMillis));
        }
        return Instance.result(instance.client.ownedCommand(
                        owner -> new GroupRequest.Put(name, key, compares, expected, value, owner, untilMillis)))
                .accepted();
    }

    private static void requireShort(String argument, @Nullable String text) {
        if (text != null && text.length() > StateLimits.VALUE_CHARS) {
            throw new IllegalArgumentException(argument + " has " + text.length() + " characters, and the limit is "
                    + StateLimits.VALUE_CHARS + ". Keep large data elsewhere, and put only its address here");
        }
    }

    /**
     * Reports the current entries, and then each change in order, with one call at a time. A listener that lags far
     * behind gets only the difference to the current entries.
     *
     * @param listener gets the key and its new value, which is null for a removal. It may block, and use this map
     * @throws IllegalStateException if this instance has 256 listeners
     */
    public Subscription listen(BiConsumer<String, @Nullable String> listener) {
        return new Subscription(instance.client.listen(name, requireNonNull(listener, "listener"), instance.callbacks));
    }
}
