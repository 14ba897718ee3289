package io.jangada.server.auth;

import io.jangada.server.rpc.IncomingCall;
import io.jangada.transport.tls.CertificateName;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.OptionalLong;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The credentials with which a call has arrived. They are checked when the call needs them, against the users at that
 * time.
 *
 * @param isServer whether this is the server itself, which may do everything
 * @param token the token from the metadata
 * @param session the TLS session, whose certificate can identify the user
 * @param remote the address of the client
 * @param arrivalNanos the {@link System#nanoTime} at which the token must have been valid; if empty, that of each check
 */
public record Caller(
        boolean isServer,
        @Nullable String token,
        @Nullable SSLSession session,
        @Nullable SocketAddress remote,
        OptionalLong arrivalNanos) {
    /** The server itself. */
    public static final Caller SERVER = new Caller(true, null, null, null);

    private static final AsciiString TOKEN = AsciiString.cached("token");
    private static final String BEARER = "Bearer ";

    /** Creates a caller whose token must be valid at each check. */
    public Caller(
            boolean isServer, @Nullable String token, @Nullable SSLSession session, @Nullable SocketAddress remote) {
        this(isServer, token, session, remote, OptionalLong.empty());
    }

    /**
     * Returns this caller for one request that has just arrived: a token that is valid now does not expire for it. Do
     * not use it for a stream of requests, which would then accept the token without a time limit.
     */
    public Caller atArrival() {
        return token == null ? this : new Caller(isServer, token, session, remote, OptionalLong.of(System.nanoTime()));
    }

    /** Returns the time since {@link #atArrival}, or zero. */
    Duration age() {
        return arrivalNanos.isEmpty() ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - arrivalNanos.getAsLong());
    }

    /** Returns the common name of the verified client certificate, or null if there is none. */
    @Nullable
    String certificateName() {
        return CertificateName.of(session);
    }

    /** Returns the address of the client without its port. */
    public String address() {
        return remote instanceof InetSocketAddress known && known.getAddress() != null
                ? known.getAddress().getHostAddress()
                : String.valueOf(remote);
    }

    /** Returns the client whose call is being started on this thread. */
    public static Caller current() {
        IncomingCall call = IncomingCall.current();
        String token = call.metadata(TOKEN);
        if (token == null) {
            token = call.metadata(HttpHeaderNames.AUTHORIZATION);
        }
        return new Caller(
                false,
                token == null || token.isEmpty() ? null : withoutScheme(token),
                call.tlsSession(),
                call.channel().remoteAddress());
    }

    /** Removes the scheme that HTTP libraries put before a token (RFC 6750, §2.1). */
    private static String withoutScheme(String token) {
        return token.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? token.substring(BEARER.length()).strip()
                : token;
    }

    /** Does not contain the token. */
    @Override
    public String toString() {
        return "Caller[address=" + address() + "]";
    }
}
