package io.jangada.server.api.message;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.WatchEvent;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("the JVM ignores System.gc() while native code of another test holds an array")
class EventEncoderTest {
    private static final EventEncoder.Format ALL = new EventEncoder.Format(true, true, Long.MAX_VALUE);

    private final EventEncoder encoder = new EventEncoder();
    private final WatchEvent first = event(false, "a", 10);
    private final WatchEvent deletion = event(true, "b", 0);
    private final WatchEvent last = event(false, "c", 10);

    private static WatchEvent event(boolean deletion, String key, int valueBytes) {
        return new WatchEvent(
                deletion, new KeyValue(Bytes.of(key), 2, 2, 1, Bytes.wrap(new byte[valueBytes]), 0), null);
    }

    /** Returns the keys in each fragment. */
    private List<String> keys(EventEncoder.Format format, WatchEvent... events) throws InvalidProtocolBufferException {
        List<String> fragments = new ArrayList<>();
        for (byte[] fragment : encoder.encode(List.of(events), format)) {
            StringBuilder keys = new StringBuilder();
            WatchResponse.parseFrom(fragment)
                    .getEventsList()
                    .forEach(event -> keys.append(event.getKv().getKey().toStringUtf8()));
            fragments.add(keys.toString());
        }
        return fragments;
    }

    @Test
    void watchesWithTheSameEventsShareTheirBytes() {
        // The result is weakly referenced. After a collection, the few objects of this test cause no other.
        System.gc();
        List<byte[]> encoded = encoder.encode(List.of(first, last), ALL);
        assertThat(encoder.encode(List.of(first, last), ALL)).isSameAs(encoded);
    }

    @Test
    void otherEventsBetweenTheSameFirstAndLastOneAreEncodedAgain() throws InvalidProtocolBufferException {
        assertThat(keys(ALL, first, deletion, last)).containsExactly("abc");
        assertThat(keys(ALL, first, event(false, "x", 1), last)).containsExactly("axc");
        assertThat(keys(ALL, first)).containsExactly("a");
    }

    @Test
    void eachFormatGetsItsOwnBytes() throws InvalidProtocolBufferException {
        assertThat(keys(ALL, first, deletion, last)).containsExactly("abc");
        assertThat(keys(new EventEncoder.Format(true, false, Long.MAX_VALUE), first, deletion, last))
                .containsExactly("ac");
        assertThat(keys(new EventEncoder.Format(false, false, Long.MAX_VALUE), first, deletion, last))
                .isEmpty();
        assertThat(keys(new EventEncoder.Format(true, true, 1), first, deletion, last))
                .containsExactly("a", "b", "c");
    }

    @Test
    void theEncoderKeepsNoResultAlive() {
        EventEncoder.Format deletions = new EventEncoder.Format(false, true, Long.MAX_VALUE);
        WeakReference<byte[]> encoded =
                new WeakReference<>(encoder.encode(List.of(deletion), deletions).get(0));
        System.gc();
        assertThat(encoded.get()).isNull();
    }
}
