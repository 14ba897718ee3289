package app;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.transport.PeerTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Two nodes replicate a small and a large command over TLS. */
public final class Library {
    public static void main(String[] args) throws Exception {
        String one = Checks.freeAddress();
        String two = Checks.freeAddress();
        try (RaftNode<String> first = start(builder("1").self(1, one).peer(2, two));
                RaftNode<String> second = start(builder("2").self(2, two).peer(1, one))) {
            Checks.contains(first.propose(new byte[3]).get(), "3 bytes");
            Checks.contains(second.propose(new byte[1_000_000]).get(), "1000000 bytes");
            Checks.nativeTransport();
        }
    }

    private static Jangada<String> builder(String folder) {
        return Jangada.<String>builder((index, term, command) -> command.length + " bytes")
                .directory(Path.of("node-" + folder));
    }

    private static RaftNode<String> start(Jangada<String> builder) throws IOException {
        return builder.tls(PeerTls.ofFiles(Path.of("../node.crt"), Path.of("../node.key"), Path.of("../ca.crt")))
                .requestTimeout(Duration.ofMinutes(1))
                .start();
    }
}
