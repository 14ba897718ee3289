package io.jangada.admin;

import io.jangada.transport.tls.TlsDetection;
import io.jangada.transport.tls.TlsSetup;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/** The connection of one call at a server. Another thread closes it when its time is over. */
final class AdminConnection implements Closeable {
    private static final int PIECE_BYTES = 64 << 10;

    private final Socket plain;
    private InputStream in;
    private OutputStream out;
    private volatile long deadlineNanos;
    private volatile boolean anonymous = true;

    AdminConnection(Socket plain) throws IOException {
        this.plain = plain;
        plain.setTcpNoDelay(true);
        this.in = new BufferedInputStream(plain.getInputStream());
        this.out = plain.getOutputStream();
        allow(AdminWire.PATIENCE);
    }

    /** Waits for the first byte of the caller, and returns whether it begins a TLS handshake. */
    boolean beginsTls() throws IOException {
        in.mark(1);
        int first = in.read();
        in.reset();
        return first == TlsDetection.HANDSHAKE_RECORD;
    }

    /** Runs the handshake, and returns the verified certificate of the caller. */
    X509Certificate acceptTls(TlsSetup tls) throws IOException {
        SSLSocket secure = tls.accept(plain, in.readNBytes(in.available()));
        try {
            secure.startHandshake();
        } catch (SSLException e) {
            // Closing with unread bytes would reset the connection before the caller has read the reason.
            plain.shutdownOutput();
            in.transferTo(OutputStream.nullOutputStream());
            throw e;
        }
        in = new BufferedInputStream(secure.getInputStream());
        out = secure.getOutputStream();
        return (X509Certificate) secure.getSession().getPeerCertificates()[0];
    }

    InputStream in() {
        return in;
    }

    OutputStream out() {
        return out;
    }

    void trust() {
        anonymous = false;
    }

    boolean isAnonymous() {
        return anonymous;
    }

    /** Sets the time that this connection has from now on. */
    void allow(Duration time) {
        deadlineNanos = System.nanoTime() + time.toNanos();
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Copies up to this many bytes, as long as the other side keeps up. Returns their number. */
    long copy(InputStream from, OutputStream to, long maxBytes) throws IOException {
        byte[] piece = new byte[PIECE_BYTES];
        for (long copied = 0; ; ) {
            allow(AdminWire.PATIENCE);
            int count = from.readNBytes(piece, 0, (int) Math.min(piece.length, maxBytes - copied));
            if (count == 0) {
                return copied;
            }
            to.write(piece, 0, count);
            copied += count;
        }
    }

    void closeIfLate() {
        if (System.nanoTime() - deadlineNanos > 0) {
            close();
        }
    }

    @Override
    public void close() {
        try {
            plain.close();
        } catch (IOException e) {
            return; // The caller notices that it has no reply.
        }
    }
}
