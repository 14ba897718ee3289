package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.KeyRows;
import io.jangada.objects.outcome.RequestCodec.Reply;
import io.jangada.objects.outcome.TableSet;
import io.jangada.objects.outcome.TimerRows;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** The idempotency key of a request. It and its lifetime are two further items in the JSON array of the command. */
record KeyedRequest(String key, long lifetimeMillis) {
    static final Duration DEFAULT_LIFETIME = Duration.ofHours(24);

    private static final int MAX_KEY_CHARS = 256;
    private static final int ITEMS = 4;

    static KeyedRequest of(String key, Duration lifetime) {
        return new KeyedRequest(requireNonNull(key, "key"), millisOf(lifetime));
    }

    static long millisOf(Duration lifetime) {
        return Repetition.millisOf("keyLifetime", lifetime);
    }

    <S, R extends @Nullable Object> CompletableFuture<R> execute(
            ObjectMember<S> member, Command<? super S, R> command, Executor callbacks) {
        member.requireOutside();
        return ObjectModel.call(member.setup.model().commands, command, json -> member.submit(addTo(json)), callbacks);
    }

    /** Returns the JSON of a command with this key. */
    byte[] addTo(byte[] json) {
        requireValid();
        byte[] items =
                TimerRows.bytesOf(BindingScope.TREES.createArrayNode().add(key).add(lifetimeMillis));
        items[0] = ',';
        return ByteBuffer.allocate(json.length - 1 + items.length)
                .put(json, 0, json.length - 1)
                .put(items)
                .array();
    }

    /** Removes the key from the JSON of a request, and returns it. Returns null if the request has none. */
    static @Nullable KeyedRequest takeFrom(JsonNode json) {
        if (json.size() != ITEMS || !(json instanceof ArrayNode items)) {
            return null;
        }
        Duration lifetime = Duration.ofMillis(items.remove(ITEMS - 1).asLong(0));
        KeyedRequest keyed = of(items.remove(ITEMS - 2).asString(""), lifetime);
        keyed.requireValid();
        return keyed;
    }

    private void requireValid() {
        if (key.isEmpty() || key.length() > MAX_KEY_CHARS) {
            throw new UnstorableException("The idempotency key has " + key.length() + " characters. Use 1 to "
                    + MAX_KEY_CHARS + ", such as a UUID");
        }
    }

    /** Returns the reply if the key is in use, or null if the command must run. */
    byte @Nullable [] earlierReply(byte[] digest, TableSet data, long nowMillis) {
        ByteBuffer row = KeyRows.find(data, key, nowMillis);
        if (row == null) {
            return null;
        }
        int steps = row.getInt();
        byte[] first = new byte[digest.length];
        byte[] reply = new byte[row.get(first).remaining()];
        row.get(reply);
        boolean isMigrated =
                reply.length == 0 || steps != MigrationHistory.stepsIn(data).size();
        String start = succeeded();
        if (Arrays.equals(first, digest)) {
            // After a migration, the result can have dropped values, or values with another meaning.
            return isMigrated ? Reply.NO_RESULT.withText(start + " before a migration. Query its result") : reply;
        } else if (isMigrated) {
            return incomparable("before a migration");
        }
        return Reply.KEY_REUSED.withText(start + ", and this command differs from it. Use a new key for each request");
    }

    boolean isUsed(TableSet data, long nowMillis) {
        return KeyRows.find(data, key, nowMillis) != null;
    }

    /** Returns the reply to a command that may or may not repeat the first one. */
    byte[] incomparable(String circumstance) {
        return Reply.UNKNOWN.withText(succeeded() + " " + circumstance + ", and cannot be compared with this one, which"
                + " has not run again. Query the state before you use a new key");
    }

    private String succeeded() {
        return "A command with the idempotency key \"" + key + "\" has succeeded";
    }

    /** Returns the changes that store the key with the reply to its first command. */
    List<TableSet.Change> store(byte[] digest, byte[] reply, TableSet data, long nowMillis) {
        ByteBuffer content = ByteBuffer.allocate(Integer.BYTES + digest.length + reply.length)
                .putInt(MigrationHistory.stepsIn(data).size())
                .put(digest)
                .put(reply);
        return KeyRows.put(data, key, nowMillis + lifetimeMillis, content.array());
    }
}
