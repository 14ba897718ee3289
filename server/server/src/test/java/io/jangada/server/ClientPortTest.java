package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.ClientListeners;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.TlsSettings;
import io.jangada.server.net.ServerError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientPortTest {
    /** The process continues after a repair, so a client would wait on such a connection until its own timeout. */
    @Test
    void connectionsThatAreAcceptedWhileThePortClosesAreClosedToo() throws IOException {
        for (int round = 0; round < 100; round++) {
            List<Socket> clients = new ArrayList<>();
            try (ClientPort port = ClientPort.openUnavailable(
                    ServerError.REPAIRING,
                    new ClientListeners(
                            List.of(new HttpUrl("127.0.0.1", 0)),
                            List.of(),
                            List.of(),
                            ClientListeners.MAX_STREAMS,
                            true),
                    TlsSettings.NONE)) {
                for (int client = 0; client < 4; client++) {
                    clients.add(new Socket(InetAddress.getLoopbackAddress(), port.number()));
                }
            }
            for (Socket client : clients) {
                assertThat(isClosedByServer(client)).isTrue();
            }
        }
    }

    private static boolean isClosedByServer(Socket client) throws IOException {
        try (client) {
            client.setSoTimeout(60_000);
            return client.getInputStream().read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }
}
