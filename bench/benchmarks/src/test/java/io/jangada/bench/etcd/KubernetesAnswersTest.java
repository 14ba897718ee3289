package io.jangada.bench.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import io.jangada.etcd.mvcc.Event;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.ResponseHeader;
import io.jangada.etcd.rpc.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that the loads reject wrong answers. */
final class KubernetesAnswersTest {
    private static final int KEYS = 12;
    private static final int BYTES = 64;
    private static final long REVISION = 5;

    private final KubernetesKeys keys = new KubernetesKeys(KEYS, BYTES);
    private final List<KeyValue> pairs = new ArrayList<>();

    KubernetesAnswersTest() {
        for (int number = 0; number < KEYS; number++) {
            pairs.add(KeyValue.newBuilder()
                    .setKey(KubernetesKeys.key(number))
                    .setValue(keys.nextValue(number))
                    .setModRevision(REVISION)
                    .build());
            keys.written(number, REVISION);
        }
    }

    @Test
    void aPageMustHaveItsKeysOnceWithTheirLastValuesAndTheCountOfAllRemainingKeys() {
        keys.checkRange(page().build(), 9, KEYS, 2);

        KeyValue.Builder last = pairs.get(10).toBuilder();
        rejects(page().setCount(2), "the count is 2 instead of 3");
        rejects(page().setMore(false), "'more'");
        rejects(page().removeKvs(1), "number of returned keys");
        rejects(page().setKvs(1, pairs.get(9)), "missing, repeated");
        rejects(page().setKvs(1, last.clone().setModRevision(REVISION - 1)), "mod revision");
        rejects(page().setKvs(1, last.clone().clearValue()), "size of a value");
        rejects(page().setKvs(1, last.clone().setValue(ByteString.copyFrom(new byte[BYTES]))), "last written");
    }

    @Test
    void aWatchIsCompleteOnlyWithItsLastEvent() {
        UpdateEvents events = watch();
        CompletableFuture<Long> complete = events.expect(7);

        events.accept(update(6, REVISION));
        assertThat(complete).isNotDone();
        events.accept(update(7, 6));
        assertThat(complete).isCompletedWithValue(7L);
    }

    @Test
    void aWatchMustNotSkipOrRepeatAnEventOrOmitThePreviousVersion() {
        rejects(update(7, REVISION), "revision of an event is 7 instead of 6");
        rejects(update(5, REVISION), "revision of an event is 5 instead of 6");
        rejects(update(6, 0), "prev_kv");
        rejects(WatchResponse.newBuilder().setCanceled(true).build(), "canceled");
    }

    private RangeResponse.Builder page() {
        return RangeResponse.newBuilder()
                .addAllKvs(pairs.subList(9, 11))
                .setCount(3)
                .setMore(true);
    }

    private UpdateEvents watch() {
        UpdateEvents events = new UpdateEvents(keys);
        events.accept(WatchResponse.newBuilder()
                .setCreated(true)
                .setHeader(ResponseHeader.newBuilder().setRevision(REVISION))
                .build());
        return events;
    }

    private WatchResponse update(long revision, long previous) {
        return WatchResponse.newBuilder()
                .addEvents(Event.newBuilder()
                        .setKv(pairs.get(11).toBuilder().setModRevision(revision))
                        .setPrevKv(pairs.get(11).toBuilder().setModRevision(previous)))
                .build();
    }

    private void rejects(RangeResponse.Builder page, String reason) {
        assertThatIllegalStateException()
                .isThrownBy(() -> keys.checkRange(page.build(), 9, KEYS, 2))
                .withMessageContaining(reason);
    }

    private void rejects(WatchResponse response, String reason) {
        assertThatIllegalStateException()
                .isThrownBy(() -> watch().accept(response))
                .withMessageContaining(reason);
    }
}
