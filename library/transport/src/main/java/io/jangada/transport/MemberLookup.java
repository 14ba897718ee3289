package io.jangada.transport;

import io.jangada.api.ClusterId;
import io.jangada.api.Protection;
import io.jangada.core.model.Membership;
import io.jangada.transport.tls.Port;
import io.jangada.transport.tls.TlsSetup;
import io.jangada.transport.wire.Greeting;
import io.jangada.transport.wire.MalformedFrameException;
import io.jangada.transport.wire.MembersAnswer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster id and the members of a running group, as one of its nodes reports them on its port for peers. A new node
 * can find its own id in them. The membership contains every change that was committed before the request.
 */
public record MemberLookup(ClusterId cluster, Membership membership) {
    /** Longer than the time that the responder waits for a leader. */
    private static final int TIMEOUT_MILLIS = 6_000;

    /**
     * Asks one node, and blocks until it answers. With TLS, this needs the same certificate as a member.
     *
     * @param ownAddress the "host:port" at which the members will reach the caller
     * @param tls null for plain text
     * @throws SocketTimeoutException if the node was reached, but has no leader or is too slow; a retry can succeed
     * @throws IOException if the node cannot be reached or refuses the request; the message says why
     */
    public static MemberLookup ask(InetSocketAddress node, String ownAddress, @Nullable PeerTls tls)
            throws IOException {
        return ask(node, ownAddress, tls, Protection.NONE);
    }

    /** Asks as {@link #ask(InetSocketAddress, String, PeerTls)} does, but with this protection if there is no TLS. */
    public static MemberLookup ask(
            InetSocketAddress node, String ownAddress, @Nullable PeerTls tls, Protection protection)
            throws IOException {
        PeerTls rules = PeerTls.orRulesOf(tls, protection);
        try (TlsSetup credentials = tls == null ? Port.PEERS.open(protection, false, List.of(node)) : tls.open()) {
            byte[] request = Greeting.lookup(ownAddress).encode();
            MembersAnswer members =
                    MembersAnswer.decode(new BlockingExchange(node, TIMEOUT_MILLIS).run(request, rules, credentials));
            return new MemberLookup(members.cluster(), members.membership());
        } catch (MalformedFrameException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
