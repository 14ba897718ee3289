package io.jangada.server.auth;

import io.jangada.server.rpc.IncomingCall;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The last login on one connection. It distinguishes an ordinary client from one at the same address that guesses
 * passwords. Thread-safe.
 */
public final class LoginConnection {
    private static final AttributeKey<LoginConnection> KEY = AttributeKey.valueOf(LoginConnection.class, "logins");

    private final String address;
    private final AtomicReference<@Nullable TextDigest> accepted = new AtomicReference<>();
    private volatile boolean failed;

    LoginConnection(String address) {
        this.address = address;
    }

    /** Returns the connection of the call that is being started on this thread. */
    public static LoginConnection current() {
        Attribute<LoginConnection> known = IncomingCall.current().channel().attr(KEY);
        if (known.get() == null) {
            known.set(new LoginConnection(Caller.current().address()));
        }
        return known.get();
    }

    String address() {
        return address;
    }

    /** Returns the identity of a user at the address of this connection. */
    TextDigest sourceOf(String user) {
        return TextDigest.of(address + " " + user);
    }

    void record(TextDigest source, boolean succeeded) {
        accepted.set(succeeded ? source : null);
        failed = !succeeded;
    }

    /** Returns whether the last login was a successful one of this source. Returns true only once for each success. */
    boolean takeSuccessOf(TextDigest source) {
        return source.equals(accepted.getAndSet(null));
    }

    boolean hasFailed() {
        return failed;
    }
}
