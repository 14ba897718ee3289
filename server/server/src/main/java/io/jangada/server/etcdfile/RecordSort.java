package io.jangada.server.etcdfile;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Sorts any number of records by their distinct keys. It writes sorted runs to a temporary file and merges them. The
 * memory is that of one run, plus 16 KiB and one record for each run in the file. Not thread-safe.
 */
final class RecordSort implements Closeable {
    private static final int RUN_BYTES =
            (int) Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 64);
    /** The heap of a record without its content. */
    private static final int OVERHEAD_BYTES = 64;

    private static final int READ_BYTES = 16 << 10;
    private static final Comparator<Item> BY_KEY = (one, other) -> Arrays.compareUnsigned(one.key, other.key);

    private final Scratch scratch;
    private final int runBytes;
    private final List<Item> items = new ArrayList<>();
    private final List<Long> runEnds = new ArrayList<>();
    private long itemBytes;
    private long count;

    /** Receives the sorted records. */
    @FunctionalInterface
    interface Receiver {
        void accept(byte[] key, byte[] value) throws IOException;
    }

    private static final class Item {
        final byte[] key;
        final byte[] value;

        Item(byte[] key, byte[] value) {
            this.key = key;
            this.value = value;
        }
    }

    RecordSort(Scratch.Place place) {
        this(place, RUN_BYTES);
    }

    RecordSort(Scratch.Place place, int runBytes) {
        this.scratch = new Scratch(place);
        this.runBytes = runBytes;
    }

    /** Adds a record. Do not modify the arrays after this call. */
    void add(byte[] key, byte[] value) throws IOException {
        items.add(new Item(key, value));
        count++;
        itemBytes += (long) OVERHEAD_BYTES + key.length + value.length;
        if (itemBytes >= runBytes) {
            endRun();
        }
    }

    /** Returns the memory of the current run, and of the buffers that merge the others. */
    long heapBytes() {
        return itemBytes + (long) runEnds.size() * READ_BYTES;
    }

    private void endRun() throws IOException {
        if (items.isEmpty()) {
            return;
        }
        items.sort(BY_KEY);
        for (Item item : items) {
            scratch.append(ByteBuffer.allocate(8)
                    .putInt(item.key.length)
                    .putInt(item.value.length)
                    .array());
            scratch.append(item.key);
            scratch.append(item.value);
        }
        runEnds.add(scratch.size());
        items.clear();
        itemBytes = 0;
    }

    /** Passes on all records in order, and reports the progress as this step. It can be repeated. */
    void forEach(Progress progress, String step, Receiver receiver) throws IOException {
        endRun();
        PriorityQueue<Run> runs = new PriorityQueue<>(Comparator.comparing(run -> run.head, BY_KEY));
        long start = 0;
        for (long end : runEnds) {
            runs.add(new Run(start, end));
            start = end;
        }
        for (long done = 1; !runs.isEmpty(); done++) {
            Run run = runs.remove();
            receiver.accept(run.head.key, run.head.value);
            if (run.advance()) {
                runs.add(run);
            }
            progress.report(step, done, count);
        }
    }

    /** Reads one run, which has at least one record. */
    private final class Run {
        private final long end;
        private long offset;
        private ByteBuffer buffer = ByteBuffer.allocate(0);
        private Item head;

        Run(long start, long end) throws IOException {
            this.offset = start;
            this.end = end;
            this.head = next();
        }

        boolean advance() throws IOException {
            if (offset == end) {
                return false;
            }
            head = next();
            return true;
        }

        private Item next() throws IOException {
            ByteBuffer lengths = ByteBuffer.wrap(take(8));
            return new Item(take(lengths.getInt()), take(lengths.getInt()));
        }

        private byte[] take(int length) throws IOException {
            if (buffer.remaining() < length) {
                buffer = ByteBuffer.wrap(
                        scratch.read(offset, (int) Math.min(Math.max(length, READ_BYTES), end - offset)));
            }
            byte[] bytes = new byte[length];
            buffer.get(bytes);
            offset += length;
            return bytes;
        }
    }

    @Override
    public void close() throws IOException {
        scratch.close();
    }
}
