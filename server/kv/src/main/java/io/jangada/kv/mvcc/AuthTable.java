package io.jangada.kv.mvcc;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.encoding.AuthRecords;
import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.model.Bytes;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The stored users, roles and settings of authentication. */
public final class AuthTable {
    private AuthTable() {}

    /** Returns the stored state. */
    public static AuthState load(Keyspace keyspace) {
        byte[] settings = keyspace.get(RecordKeys.AUTH);
        if (settings == null) {
            return AuthState.EMPTY;
        }
        byte[] tokenKey = keyspace.get(RecordKeys.TOKEN_KEY);
        return new AuthState(
                AuthRecords.settings(settings, tokenKey == null ? Bytes.EMPTY : Bytes.wrap(tokenKey)),
                all(keyspace, RecordKeys.USER, Bytes::toString, AuthRecords::user),
                all(keyspace, RecordKeys.ROLE, Bytes::toString, AuthRecords::role),
                all(keyspace, RecordKeys.TOKEN, id -> id, (id, record) -> AuthRecords.expiry(record)),
                all(keyspace, RecordKeys.ENDED_TOKEN, id -> id, (id, record) -> AuthRecords.endedToken(record)));
    }

    private static <K, V> SortedMap<K, V> all(
            Keyspace keyspace, byte type, Function<Bytes, K> name, BiFunction<K, byte[], V> decode) {
        SortedMap<K, V> all = new TreeMap<>();
        try (Cursor cursor = keyspace.scan(new byte[] {type}, new byte[] {(byte) (type + 1)})) {
            while (cursor.next()) {
                K key = name.apply(RecordKeys.nameOf(cursor.key()));
                all.put(key, decode.apply(key, cursor.value()));
            }
        }
        return all;
    }

    /** Stores the differences between two states. From then on, older program versions cannot read the store. */
    static void write(Overlay overlay, AuthState before, AuthState after) {
        if (before == after) {
            return;
        }
        Meta.requireFormat(overlay, after.settings().upgraded() ? Meta.FORMAT_OF_0_8 : Meta.FORMAT_WITH_USERS);
        overlay.put(RecordKeys.AUTH, AuthRecords.encode(after.settings()));
        Bytes tokenKey = after.settings().tokenKey();
        if (tokenKey.isEmpty()) {
            overlay.delete(RecordKeys.TOKEN_KEY);
        } else {
            overlay.put(RecordKeys.TOKEN_KEY, tokenKey.array());
        }
        writeAll(overlay, RecordKeys.USER, Bytes::of, before.users(), after.users(), AuthRecords::encode);
        writeAll(overlay, RecordKeys.ROLE, Bytes::of, before.roles(), after.roles(), AuthRecords::encode);
        writeAll(overlay, RecordKeys.TOKEN, id -> id, before.tokens(), after.tokens(), AuthRecords::encode);
        writeAll(
                overlay,
                RecordKeys.ENDED_TOKEN,
                id -> id,
                before.endedTokens(),
                after.endedTokens(),
                AuthRecords::encode);
    }

    private static <K, V> void writeAll(
            Overlay overlay,
            byte type,
            Function<K, Bytes> name,
            Map<K, V> before,
            Map<K, V> after,
            Function<V, byte[]> encode) {
        for (K key : before.keySet()) {
            if (!after.containsKey(key)) {
                overlay.delete(RecordKeys.named(type, name.apply(key)));
            }
        }
        after.forEach((key, value) -> {
            if (!value.equals(before.get(key))) {
                overlay.put(RecordKeys.named(type, name.apply(key)), encode.apply(value));
            }
        });
    }
}
