package app;

import io.jangada.Jangada;
import io.jangada.remote.RemoteClient;
import io.jangada.remote.RemoteServer;
import io.jangada.remote.RemoteTls;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionStateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A remote client proposes a command over TLS. */
public final class Remote {
    public static void main(String[] args) throws Exception {
        var sizes = new SessionStateMachine<>((index, term, command) -> command.length + " bytes", ResultCodec.TEXT);
        RemoteTls tls = RemoteTls.mutual(Path.of("../node.crt"), Path.of("../node.key"), Path.of("../ca.crt"));
        try (var node = Jangada.builder(sizes).self(1, "127.0.0.1:0").inMemory().start();
                var server =
                        RemoteServer.builder(node, ResultCodec.TEXT).tls(tls).start("127.0.0.1:0");
                var client = RemoteClient.builder(
                                List.of("127.0.0.1:" + server.address().getPort()), ResultCodec.TEXT)
                        .tls(tls)
                        .start()) {
            Checks.contains(
                    client.propose(new byte[100_000], Duration.ofMinutes(1)).get(), "100000 bytes");
        }
    }
}
