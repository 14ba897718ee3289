package io.jangada.transport;

import io.jangada.api.internal.SafeText;
import io.jangada.core.membership.ReleaseNumber;
import io.jangada.transport.address.SocketPath;
import io.jangada.transport.tls.TlsSetup;
import io.jangada.transport.wire.GreetingAnswer;
import io.jangada.transport.wire.MalformedFrameException;
import io.jangada.transport.wire.MembersAnswer;
import io.jangada.transport.wire.RefusalReason;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** One request to the peer port of a node whose ids are unknown, and its answer. */
record BlockingExchange(InetSocketAddress node, int timeoutMillis) {
    /** Returns the bytes after the accepting answer. Without credentials, uses plain text. */
    byte[] run(byte[] request, @Nullable PeerTls tls, @Nullable TlsSetup credentials) throws IOException {
        if (tls != null && credentials != null) {
            try (Socket socket = connect()) {
                return exchange(encrypt(socket, credentials, tls), request);
            } catch (SSLException e) {
                if (!tls.acceptsPlainText() || e.getCause() instanceof CertificateException) {
                    throw new IOException("TLS handshake: " + TlsHandshake.explain(e), e);
                }
            }
        }
        try (Socket socket = connect()) {
            return exchange(socket, request);
        }
    }

    private Socket connect() throws IOException {
        SocketPath path = SocketPath.of(node);
        if (path != null) {
            return BlockingUnixSocket.open(path, 2 * timeoutMillis);
        }
        InetAddress[] records;
        try {
            records = InetAddress.getAllByName(node.getHostString());
        } catch (UnknownHostException e) {
            throw new IOException("the host name is unknown", e);
        }
        for (int i = 0; ; i++) {
            Socket socket = new Socket(Proxy.NO_PROXY);
            try {
                socket.connect(new InetSocketAddress(records[i], node.getPort()), 1 + timeoutMillis / records.length);
                socket.setSoTimeout(timeoutMillis);
                return socket;
            } catch (IOException e) {
                socket.close();
                if (i == records.length - 1) {
                    throw new IOException(TransportContext.describe(e), e);
                }
            }
        }
    }

    private Socket encrypt(Socket plain, TlsSetup credentials, PeerTls tls) throws IOException {
        SSLSocket socket = credentials.connect(plain, SocketPath.hostOf(node), node.getPort(), false);
        socket.startHandshake();
        if (credentials.isMutual() && !credentials.isSecret()) {
            X509Certificate certificate = (X509Certificate) socket.getSession().getPeerCertificates()[0];
            String problem = PeerCertificates.problemOfHost(certificate, SocketPath.hostOf(node));
            problem = problem == null ? tls.problemOf(certificate) : problem;
            if (problem != null) {
                throw new IOException(problem);
            }
        }
        return socket;
    }

    private static byte[] exchange(Socket socket, byte[] request) throws IOException {
        socket.getOutputStream().write(request);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        try {
            byte[] bytes = new byte[GreetingAnswer.MAX_BYTES];
            in.readFully(bytes, 0, GreetingAnswer.MIN_BYTES);
            int size = GreetingAnswer.sizeOf(ByteBuffer.wrap(bytes));
            in.readFully(bytes, GreetingAnswer.MIN_BYTES, size - GreetingAnswer.MIN_BYTES);
            requireAccepted(GreetingAnswer.decode(ByteBuffer.wrap(bytes)));
            return in.readNBytes(MembersAnswer.MAX_BYTES);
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
            throw new IOException(ReleaseNumber.tooOld("it"));
        }
        if (!answer.isAccepted()) {
            throw new IOException("it refuses this node: " + SafeText.escape(answer.text()));
        }
    }
}
