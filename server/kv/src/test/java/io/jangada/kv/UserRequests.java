package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.Permission;

/** Applies requests of users, and of the server itself. */
final class UserRequests {
    private UserRequests() {}

    /** Applies a request of the server itself, which may do everything. */
    static KvResponse apply(KeyValueStore store, KvRequest request) {
        return applyPlain(store, AuthorizedRequest.ofServer(request));
    }

    static KvResponse applyPlain(KeyValueStore store, KvRequest request) {
        long index = store.lastApplied() + 1;
        KvResponse response = store.apply(index, 1, KvCommands.encode(request));
        store.batchApplied(index, 1);
        return response;
    }

    /** Applies a request of a user with the current credentials. */
    static KvResponse applyAs(String name, KeyValueStore store, KvRequest request) {
        return applyPlain(store, new AuthorizedRequest(name, since(store, name), request));
    }

    static long since(KeyValueStore store, String name) {
        return store.auth().users().values().stream()
                .filter(user -> user.name().equals(name))
                .findFirst()
                .orElseThrow()
                .since();
    }

    /** Enables authentication with the user root and the user u, who has the role r with one permission. */
    static void enable(KeyValueStore store, Permission.Type type, String key, String end) {
        for (AuthRequest request : new AuthRequest[] {
            new AuthRequest.AddUser("root", "h"),
            new AuthRequest.GrantRole("root", "root"),
            new AuthRequest.AddUser("u", "h"),
            new AuthRequest.AddRole("r"),
            new AuthRequest.GrantRole("u", "r"),
            new AuthRequest.GrantPermission("r", new Permission(type, Bytes.of(key), Bytes.of(end))),
            new AuthRequest.Enable(Bytes.of("token key"))
        }) {
            assertThat(apply(store, request)).isInstanceOf(KvResponse.AuthChange.class);
        }
    }
}
