package io.jangada.server.api.message;

import com.google.protobuf.CodedOutputStream;
import io.jangada.etcd.mvcc.Event;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.WatchEvent;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Encodes events of the store as the last fields of watch responses. The watches of a range usually receive the same
 * events one after the other, so they share the last results. Thread-safe.
 */
public final class EventEncoder {
    private static final byte[] CONTINUED =
            WatchResponse.newBuilder().setFragment(true).build().toByteArray();
    private static final int KEPT_RESULTS = 32;

    /** Each result has one possible slot, where it replaces the previous result. No budget counts them. */
    private final AtomicReferenceArray<@Nullable WeakReference<Encoded>> kept =
            new AtomicReferenceArray<>(KEPT_RESULTS);

    /**
     * The options of a watch that affect the encoded events.
     *
     * @param maxFragmentBytes the size from which on events are split over several responses
     */
    public record Format(boolean puts, boolean deletions, long maxFragmentBytes) {
        public boolean hasFragments() {
            return maxFragmentBytes < Long.MAX_VALUE;
        }

        boolean includes(WatchEvent event) {
            return event.deletion() ? deletions : puts;
        }

        /** Returns the length of an event in a response, as a {@link io.jangada.kv.watch.Watch.EventSize}. */
        public long bytesOf(WatchEvent event, int valueBytes, int previousValueBytes) {
            if (!includes(event)) {
                return 0;
            }
            KeyValue previous = event.prevKv();
            int type = event.deletion() ? CodedOutputStream.computeEnumSize(Event.TYPE_FIELD_NUMBER, 1) : 0;
            return ResponseEncoder.fieldBytes(type
                    + ResponseEncoder.pairBytes(event.kv(), valueBytes)
                    + (previous == null ? 0 : ResponseEncoder.pairBytes(previous, previousValueBytes)));
        }
    }

    private record Encoded(List<WatchEvent> events, Format format, List<byte[]> fragments) {}

    /**
     * Returns the encoded events of each response; none if the format excludes all events. Do not modify the arrays.
     *
     * @param events at least one event
     */
    public List<byte[]> encode(List<WatchEvent> events, Format format) {
        int slot = System.identityHashCode(events.get(0)) % KEPT_RESULTS;
        WeakReference<Encoded> reference = kept.get(slot);
        Encoded last = reference == null ? null : reference.get();
        if (last != null && last.format().equals(format) && last.events().equals(events)) {
            return last.fragments();
        }
        List<byte[]> fragments = fragments(events, format);
        kept.set(slot, new WeakReference<>(new Encoded(events, format, fragments)));
        return fragments;
    }

    /** Returns these fragments with the announcement of a further one. */
    public static List<byte[]> continued(List<byte[]> fragments) {
        List<byte[]> all = new ArrayList<>(fragments);
        if (!all.isEmpty()) {
            byte[] last = all.get(all.size() - 1);
            byte[] marked = Arrays.copyOf(last, last.length + CONTINUED.length);
            System.arraycopy(CONTINUED, 0, marked, last.length, CONTINUED.length);
            all.set(all.size() - 1, marked);
        }
        return all;
    }

    private static List<byte[]> fragments(List<WatchEvent> events, Format format) {
        List<byte[]> fragments = new ArrayList<>(1);
        WatchResponse.Builder fragment = WatchResponse.newBuilder();
        long bytes = 0;
        for (WatchEvent source : events) {
            if (!format.includes(source)) {
                continue;
            }
            Event event = convert(source);
            if (bytes > 0 && bytes + event.getSerializedSize() > format.maxFragmentBytes()) {
                fragments.add(fragment.setFragment(true).build().toByteArray());
                fragment.clear();
                bytes = 0;
            }
            bytes += event.getSerializedSize();
            fragment.addEvents(event);
        }
        if (bytes > 0) {
            fragments.add(fragment.build().toByteArray());
        }
        return fragments;
    }

    private static Event convert(WatchEvent source) {
        Event.Builder event = Event.newBuilder()
                .setType(source.deletion() ? Event.EventType.DELETE : Event.EventType.PUT)
                .setKv(ResponseEncoder.keyValue(source.kv()));
        if (source.prevKv() != null) {
            event.setPrevKv(ResponseEncoder.keyValue(source.prevKv()));
        }
        return event.build();
    }
}
