package io.jangada.verify.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.jangada.embedded.junit.WithJangada;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Uses an embedded server through jetcd, as the tests of its users do. */
@WithJangada
@Timeout(120)
final class EmbeddedServerTest {
    private final Client client;

    EmbeddedServerTest(URI endpoint) {
        client = Client.builder().endpoints(endpoint).build();
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    @Test
    void storesKeys() throws Exception {
        KV kv = client.getKVClient();
        await(kv.put(bytes("color"), bytes("green")));

        assertThat(await(kv.get(bytes("color"))).getKvs().get(0).getValue()).isEqualTo(bytes("green"));
    }

    @Test
    void reportsChanges() throws Exception {
        long revision = put("watched", PutOption.DEFAULT);

        assertThat(firstEvent("watched", revision).getKeyValue().getValue()).isEqualTo(bytes("1"));
    }

    @Test
    void deletesTheKeysOfAnExpiredLease() throws Exception {
        long lease = await(client.getLeaseClient().grant(4)).getID();
        long revision = put("leased", PutOption.builder().withLeaseId(lease).build());

        assertThat(firstEvent("leased", revision + 1).getEventType()).isEqualTo(WatchEvent.EventType.DELETE);
    }

    /** Returns the revision of the put. */
    private long put(String key, PutOption option) throws Exception {
        return await(client.getKVClient().put(bytes(key), bytes("1"), option))
                .getHeader()
                .getRevision();
    }

    private WatchEvent firstEvent(String key, long revision) throws Exception {
        CompletableFuture<WatchEvent> first = new CompletableFuture<>();
        WatchOption option = WatchOption.builder().withRevision(revision).build();
        Watch.Watcher watcher = client.getWatchClient()
                .watch(bytes(key), option, response -> response.getEvents().forEach(first::complete));
        try {
            return await(first);
        } finally {
            watcher.close();
        }
    }

    private static <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
