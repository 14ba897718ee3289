package io.jangada.cli.bench;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.jangada.etcd.mvcc.Event;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.WatchResponse;
import java.io.IOException;
import java.util.Arrays;

/** The events of one response, of which only the necessary fields are decoded. Not thread-safe. */
final class Events {
    private byte[] encoded = {};
    private int start;
    private int count;
    private long[] versions = new long[16];
    private long[] numbers = new long[16];
    private long[] dueNanos = new long[16];

    /**
     * Reads the events of a response from this offset on. If they are the same bytes as in the previous response, as
     * they usually are, nothing is decoded.
     */
    void read(byte[] response, int offset) throws IOException {
        if (Arrays.equals(response, offset, response.length, encoded, start, encoded.length)) {
            return;
        }
        encoded = response;
        start = offset;
        count = 0;
        CodedInputStream in = CodedInputStream.newInstance(response, offset, response.length - offset);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == WatchResponse.EVENTS_FIELD_NUMBER) {
                event(in);
            } else {
                in.skipField(tag);
            }
        }
    }

    private void event(CodedInputStream in) throws IOException {
        if (count == versions.length) {
            versions = Arrays.copyOf(versions, 2 * count);
            numbers = Arrays.copyOf(numbers, 2 * count);
            dueNanos = Arrays.copyOf(dueNanos, 2 * count);
        }
        int end = in.pushLimit(in.readRawVarint32());
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == Event.KV_FIELD_NUMBER) {
                int endOfKv = in.pushLimit(in.readRawVarint32());
                keyValue(in);
                in.popLimit(endOfKv);
            } else {
                in.skipField(tag);
            }
        }
        in.popLimit(end);
        count++;
    }

    private void keyValue(CodedInputStream in) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case KeyValue.VERSION_FIELD_NUMBER -> versions[count] = in.readInt64();
                case KeyValue.VALUE_FIELD_NUMBER -> {
                    int size = in.readRawVarint32();
                    numbers[count] = in.readRawLittleEndian64();
                    dueNanos[count] = in.readRawLittleEndian64();
                    in.skipRawBytes(size - UpdatePlan.MIN_VALUE_BYTES);
                }
                default -> in.skipField(tag);
            }
        }
    }

    int count() {
        return count;
    }

    /** Returns the version of the key in an event. Each update adds 1. */
    long version(int event) {
        return versions[event];
    }

    /** Returns the number of the update that has caused an event. */
    long number(int event) {
        return numbers[event];
    }

    long dueNanos(int event) {
        return dueNanos[event];
    }
}
