package io.jangada.cli.pod;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The port at which a pod reports that it has no data, while it waits for a cluster. It reads no input. */
final class EmptyPodPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmptyPodPort.class);
    private static final int TIMEOUT_MILLIS = 3_000;

    private final ServerSocket socket;

    EmptyPodPort(String host, int port, PodName pod) throws IOException {
        socket = new ServerSocket();
        try {
            socket.bind(new InetSocketAddress(host, port));
        } catch (IOException e) {
            socket.close();
            throw new IOException("cannot listen on " + host + ":" + port + " (--founding-port): " + e.getMessage(), e);
        }
        Thread thread = new Thread(() -> answer(pod), "jangada-empty-pod");
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns whether this pod reports that it has no data. */
    static boolean isEmpty(String host, int port, PodName pod) {
        try (Socket connection = new Socket(Proxy.NO_PROXY)) {
            connection.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
            connection.setSoTimeout(TIMEOUT_MILLIS);
            byte[] expected = report(pod);
            return Arrays.equals(connection.getInputStream().readNBytes(expected.length), expected);
        } catch (IOException e) {
            return false;
        }
    }

    /** An outdated DNS record can lead to another pod, so the report has the name. */
    private static byte[] report(PodName pod) {
        return (pod + " has no data\n").getBytes(StandardCharsets.UTF_8);
    }

    private void answer(PodName pod) {
        while (!socket.isClosed()) {
            try (Socket connection = socket.accept()) {
                connection.getOutputStream().write(report(pod));
            } catch (IOException e) {
                LOG.debug("cannot answer another pod", e);
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
