package app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import io.jangada.embedded.EmbeddedJangada;
import java.util.concurrent.CompletableFuture;

/** The client jetcd writes, reads and watches a key of an embedded server. */
public final class Jetcd {
    public static void main(String[] args) throws Exception {
        ByteSequence key = ByteSequence.from("color", UTF_8);
        try (var server = EmbeddedJangada.start();
                Client client = Client.builder().endpoints(server.endpoint()).build()) {
            client.getKVClient().put(key, ByteSequence.from("red", UTF_8)).get();
            Checks.contains(client.getKVClient().get(key).get().getKvs().get(0).getValue(), "red");
            var watched = new CompletableFuture<WatchResponse>();
            client.getWatchClient()
                    .watch(key, WatchOption.builder().withRevision(1).build(), watched::complete);
            Checks.contains(watched.get().getEvents().get(0).getKeyValue().getValue(), "red");
        }
    }
}
