package io.jangada.bench.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.etcd.mvcc.Event;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.WatchResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class WatchProgressTest {
    @Test
    void completesOnlyWhenEachWatchHasEachEvent() {
        WatchProgress progress = new WatchProgress(2);
        CompletableFuture<?> delivered = progress.expect(2);
        progress.accept(
                WatchResponse.newBuilder().setWatchId(1).setCreated(true).build());
        progress.accept(
                WatchResponse.newBuilder().setWatchId(2).setCreated(true).build());
        progress.accept(event(1, 1));

        assertThatThrownBy(() -> progress.accept(event(1, 1))).hasMessageContaining("is 1 instead of 2");
        assertThat(delivered).isNotDone();

        progress.accept(event(2, 1));
        assertThat(delivered).isCompleted();
        assertThat(progress.expect(1)).isNotDone();
    }

    private static WatchResponse event(int watch, int version) {
        return WatchResponse.newBuilder()
                .setWatchId(watch)
                .addEvents(Event.newBuilder().setKv(KeyValue.newBuilder().setVersion(version)))
                .build();
    }
}
