package io.jangada.server.command;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports to systemd that the server is ready. Units of etcd, such as that of Debian, have {@code Type=notify}. */
final class SystemdNotification {
    /** The environment variable with the path of the socket. An initial '@' means a name without a file. */
    static final String VARIABLE = "NOTIFY_SOCKET";

    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotification.class);

    private SystemdNotification() {}

    /** Sends the message. Without it, systemd would end the server after a timeout, so a failure is logged. */
    static void ready(String socketName) {
        try {
            // This also loads the native library that the socket needs.
            if (!Epoll.isAvailable()) {
                throw new IOException("Netty's native library is not available", Epoll.unavailabilityCause());
            }
            send(socketName.replaceFirst("^@", "\0"), "READY=1".getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("cannot report to systemd ({}) that the server is ready; use Type=exec", socketName, e);
        }
    }

    private static void send(String path, byte[] text) throws IOException {
        ByteBuffer message = ByteBuffer.allocateDirect(text.length);
        message.put(text);
        Socket socket = Socket.newSocketDomainDgram();
        try {
            int sent = socket.sendToDomainSocket(message, 0, text.length, path.getBytes(StandardCharsets.UTF_8));
            if (sent != text.length) {
                throw new IOException("the socket accepted " + sent + " of " + text.length + " bytes");
            }
        } finally {
            socket.close();
        }
    }
}
