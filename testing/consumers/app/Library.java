package app;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import io.jangada.transport.PeerTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Two nodes replicate a small and a large command over TLS. */
public final class Library {
    public static void main(String[] args) throws Exception {
        String one = Checks.freeAddress();
        String two = Checks.freeAddress();
        try (RaftNode<String> first = start(builder("1").self(1, one).peer(2, two));
                RaftNode<String> second = start(builder("2").self(2, two).peer(1, one))) {
            keepLeader(List.of(first, second));
            Checks.contains(first.propose(new byte[3]).get(), "3 bytes");
            Checks.contains(second.propose(new byte[100_000]).get(), "100000 bytes");
            Checks.nativeTransport();
        }
    }

    /** Waits for a leader, and then raises the election timeouts, so that it stays on a busy machine. */
    private static void keepLeader(List<RaftNode<String>> nodes) {
        nodes.forEach(node -> node.readBarrier().join());
        nodes.forEach(node -> node.reconfigure(settings -> settings.withTiming(Timing.ofMillis(50, 30_000, 45_000))));
        // An election may have begun meanwhile.
        nodes.forEach(node -> node.readBarrier().join());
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
