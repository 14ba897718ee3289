package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.AbstractStub;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.Permission;
import io.jangada.server.auth.AccessControl;

/** Users of a {@link TestPort}. They have no passwords, because hashing takes long, but they get tokens. */
final class TestUsers {
    private final TestPort port;

    /** Enables authentication with the user root. */
    TestUsers(TestPort port) {
        this.port = port;
        apply(new AuthRequest.AddUser("root", ""));
        apply(new AuthRequest.GrantRole("root", "root"));
        apply(new AuthRequest.AddRole("root"));
        enable();
    }

    void enable() {
        apply(new AuthRequest.Enable(AccessControl.newTokenKey()));
    }

    /** Executes a request of the server itself. */
    void apply(KvRequest request) {
        KvResponse response = port.node()
                .propose(KvCommands.encode(AuthorizedRequest.ofServer(request)))
                .join();
        assertThat(response).isNotInstanceOf(KvResponse.Refused.class);
    }

    /** Adds a user with a role of the same name that has this permission for the keys with a prefix. */
    void add(String name, Permission.Type type, String prefix) {
        add(name);
        String end = prefix.substring(0, prefix.length() - 1) + (char) (prefix.charAt(prefix.length() - 1) + 1);
        apply(new AuthRequest.GrantPermission(name, new Permission(type, Bytes.of(prefix), Bytes.of(end))));
    }

    /** Adds a user with a role of the same name without permissions. */
    void add(String name) {
        apply(new AuthRequest.AddUser(name, ""));
        apply(new AuthRequest.AddRole(name));
        apply(new AuthRequest.GrantRole(name, name));
    }

    /** Returns a client with a new token of this user. */
    <T extends AbstractStub<T>> T client(String user, Class<T> type) {
        return port.client().setHeader("token", port.tokenOf(user)).build(type);
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
