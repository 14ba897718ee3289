package io.jangada.transport;

import io.jangada.api.ClusterId;
import io.jangada.api.internal.SafeText;
import io.jangada.core.model.Membership;
import io.jangada.transport.address.SocketPath;
import io.jangada.transport.tls.PeerCredentials;
import io.jangada.transport.wire.Greeting;
import io.jangada.transport.wire.GreetingAnswer;
import io.jangada.transport.wire.MalformedFrameException;
import io.jangada.transport.wire.MembersAnswer;
import io.jangada.transport.wire.RefusalReason;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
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
        Greeting greeting = Greeting.lookup(ownAddress);
        if (tls != null) {
            try (PeerCredentials credentials = tls.open();
                    Socket socket = connect(node)) {
                return exchange(encrypt(socket, node, credentials, tls), greeting);
            } catch (SSLException e) {
                if (!tls.acceptsPlainText() || e.getCause() instanceof CertificateException) {
                    throw new IOException("TLS handshake: " + TlsHandshake.explain(e), e);
                }
            }
        }
        try (Socket socket = connect(node)) {
            return exchange(socket, greeting);
        }
    }

    private static Socket connect(InetSocketAddress node) throws IOException {
        SocketPath path = SocketPath.of(node);
        if (path != null) {
            return BlockingUnixSocket.open(path, 2 * TIMEOUT_MILLIS);
        }
        InetSocketAddress resolved = new InetSocketAddress(node.getHostString(), node.getPort());
        if (resolved.isUnresolved()) {
            throw new IOException("the host name is unknown");
        }
        Socket socket = new Socket();
        try {
            socket.connect(resolved, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw new IOException(TransportContext.describe(e), e);
        }
    }

    private static Socket encrypt(Socket plain, InetSocketAddress node, PeerCredentials credentials, PeerTls tls)
            throws IOException {
        SSLSocket socket = (SSLSocket) credentials
                .dialing()
                .getSocketFactory()
                .createSocket(plain, SocketPath.hostOf(node), node.getPort(), true);
        socket.setEnabledProtocols(new String[] {"TLSv1.3"});
        socket.startHandshake();
        if (credentials.areVerified()) {
            X509Certificate certificate = (X509Certificate) socket.getSession().getPeerCertificates()[0];
            String problem = PeerCertificates.problemOfHost(certificate, SocketPath.hostOf(node));
            problem = problem == null ? tls.problemOf(certificate) : problem;
            if (problem != null) {
                throw new IOException(problem);
            }
        }
        return socket;
    }

    private static MemberLookup exchange(Socket socket, Greeting greeting) throws IOException {
        socket.getOutputStream().write(greeting.encode());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        try {
            byte[] bytes = new byte[GreetingAnswer.MAX_BYTES];
            in.readFully(bytes, 0, GreetingAnswer.MIN_BYTES);
            int size = GreetingAnswer.sizeOf(ByteBuffer.wrap(bytes));
            in.readFully(bytes, GreetingAnswer.MIN_BYTES, size - GreetingAnswer.MIN_BYTES);
            requireAccepted(GreetingAnswer.decode(ByteBuffer.wrap(bytes)));
            MembersAnswer members = MembersAnswer.decode(in.readNBytes(MembersAnswer.MAX_BYTES));
            return new MemberLookup(members.cluster(), members.membership());
        } catch (EOFException e) {
            throw new IOException("it closed the connection; check that this is its port for peers", e);
        } catch (MalformedFrameException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static void requireAccepted(GreetingAnswer answer) throws IOException {
        int code = answer.code();
        if (code == RefusalReason.NO_LEADER.code()) {
            throw new SocketTimeoutException(SafeText.escape(answer.text()));
        }
        if (code == RefusalReason.OTHER_CLUSTER.code() || code == RefusalReason.WRONG_RECEIVER.code()) {
            throw new IOException("it runs an older version, which does not report its members to peers");
        }
        if (!answer.isAccepted()) {
            throw new IOException("it refuses this node: " + SafeText.escape(answer.text()));
        }
    }
}
