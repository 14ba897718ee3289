package app;

import io.jangada.remote.RemoteClient;
import io.jangada.session.ResultCodec;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;

/** A remote client without the classes of a node connects and sends its greeting. */
public final class ClientAlone {
    public static void main(String[] args) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
                var client = RemoteClient.builder(List.of("127.0.0.1:" + server.getLocalPort()), ResultCodec.TEXT)
                        .start()) {
            client.propose(new byte[1], Duration.ofMinutes(1));
            try (Socket connection = server.accept()) {
                Checks.contains(connection.getInputStream().readNBytes(4).length, "4");
            }
        }
    }
}
