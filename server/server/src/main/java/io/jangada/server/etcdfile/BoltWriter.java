package io.jangada.server.etcdfile;

import static io.jangada.server.etcdfile.BoltLayout.ELEMENT_BYTES;
import static io.jangada.server.etcdfile.BoltLayout.HEADER_BYTES;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes a bbolt file and its digest as a stream. It builds each tree from the leaves upwards, and keeps the keys of
 * one node for each level in memory.
 *
 * <p>The first pages contain the number of the last one. So a first pass only counts the pages, and reads no values.
 */
final class BoltWriter {
    static final int PAGE_BYTES = 4096;

    private static final int FREE_LIST_PAGE = 2;
    private static final int BUFFER_BYTES = 64 << 10;

    /** A node takes further elements and pages until at most this part of it is unused. */
    private static final int UNUSED_DIVISOR = 16;

    private final int pageBytes;
    private final byte[] padding;
    /** Null in the first pass. Its fixed integers are little-endian, like those of bbolt. */
    private final @Nullable CodedOutputStream out;

    private long nextPage = FREE_LIST_PAGE + 1;

    /** The content of a bucket. */
    @FunctionalInterface
    interface Content {
        /** Adds the elements in the order of their keys, the same ones at each call. */
        void addTo(Tree tree) throws IOException;
    }

    /** Writes a value. The values of a tree are written in the order of their keys. */
    @FunctionalInterface
    interface Value {
        void writeTo(CodedOutputStream out) throws IOException;
    }

    private BoltWriter(int pageBytes, @Nullable CodedOutputStream out) {
        this.pageBytes = pageBytes;
        this.padding = new byte[pageBytes];
        this.out = out;
    }

    /** Writes these buckets, whose names are ASCII. Flushes the target but does not close it. */
    static void write(SortedMap<String, Content> buckets, int pageBytes, OutputStream target) throws IOException {
        BoltWriter counter = new BoltWriter(pageBytes, null);
        long root = counter.buckets(buckets);
        MessageDigest digest = BoltLayout.digest();
        CodedOutputStream out = CodedOutputStream.newInstance(new DigestOutputStream(target, digest), BUFFER_BYTES);
        BoltWriter writer = new BoltWriter(pageBytes, out);
        out.writeRawBytes(writer.meta(0, root, counter.nextPage));
        out.writeRawBytes(writer.meta(1, root, counter.nextPage));
        out.writeRawBytes(writer.emptyPage(FREE_LIST_PAGE, BoltLayout.FREE_LIST));
        if (writer.buckets(buckets) != root) {
            throw new IllegalStateException("the content of a bucket has changed between the two passes");
        }
        // etcd sends the digest as a message of its own.
        out.flush();
        target.flush();
        target.write(digest.digest());
        target.flush();
    }

    private byte[] meta(int number, long root, long pages) {
        byte[] bytes = emptyPage(number, BoltLayout.META);
        ByteBuffer page = BoltLayout.wrap(bytes)
                .putInt(BoltLayout.MAGIC_AT, BoltLayout.MAGIC)
                .putInt(BoltLayout.VERSION_AT, BoltLayout.VERSION)
                .putInt(BoltLayout.PAGE_SIZE_AT, pageBytes)
                .putLong(BoltLayout.ROOT_AT, root)
                .putLong(BoltLayout.FREE_LIST_AT, FREE_LIST_PAGE)
                .putLong(BoltLayout.PAGES_AT, pages)
                .putLong(BoltLayout.TRANSACTION_AT, number);
        page.putLong(BoltLayout.CHECKSUM_AT, BoltLayout.checksum(page));
        return bytes;
    }

    private byte[] emptyPage(long number, short type) {
        return BoltLayout.wrap(new byte[pageBytes])
                .putLong(number)
                .putShort(type)
                .array();
    }

    /** Returns the root page of the file. */
    private long buckets(SortedMap<String, Content> buckets) throws IOException {
        Tree root = new Tree(BoltLayout.BUCKET);
        for (Map.Entry<String, Content> bucket : buckets.entrySet()) {
            Tree tree = new Tree(0);
            bucket.getValue().addTo(tree);
            root.add(
                    bucket.getKey().getBytes(StandardCharsets.US_ASCII),
                    BoltLayout.wrap(new byte[BoltLayout.BUCKET_BYTES])
                            .putLong(tree.leaves.finish())
                            .array());
        }
        return root.leaves.finish();
    }

    /** The tree of one bucket. */
    final class Tree {
        private final Level leaves;
        private byte @Nullable [] lastKey;

        private Tree(int flags) {
            this.leaves = new Level(BoltLayout.LEAF, flags);
        }

        void add(byte[] key, byte[] value) throws IOException {
            add(key, value.length, out -> out.writeRawBytes(value));
        }

        void add(byte[] key, int valueBytes, Value value) throws IOException {
            leaves.add(new Item(key, valueBytes, value, 0));
            lastKey = key;
        }

        /** Returns the key of the last element; null if there is none. */
        byte @Nullable [] lastKey() {
            return lastKey;
        }

        /** Returns whether this pass only counts the pages. */
        boolean onlyCounts() {
            return out == null;
        }
    }

    /** An element of a leaf, or of a branch with this child. */
    private static final class Item {
        final byte[] key;
        final int valueBytes;
        final Value value;
        final long child;

        Item(byte[] key, int valueBytes, Value value, long child) {
            this.key = key;
            this.valueBytes = valueBytes;
            this.value = value;
            this.child = child;
        }

        long bytes() {
            return (long) ELEMENT_BYTES + key.length + valueBytes;
        }
    }

    /** The unwritten elements of one level of a tree. */
    private final class Level {
        /** bbolt stops at a later deletion if a branch has fewer children. */
        private static final int MIN_ITEMS = 2;

        private final short type;
        private final int flags;
        private final List<Item> items = new ArrayList<>();
        /** The size of a node with all items but the last two, which stay for the last node. */
        private long bytes = HEADER_BYTES;

        private @Nullable Level parent;

        Level(short type, int flags) {
            this.type = type;
            this.flags = flags;
        }

        void add(Item item) throws IOException {
            items.add(item);
            int ready = items.size() - MIN_ITEMS;
            if (ready > 0) {
                bytes += items.get(ready - 1).bytes();
                if (ready >= MIN_ITEMS && isFull(items.get(ready))) {
                    writeChild(items.subList(0, ready));
                    bytes = HEADER_BYTES;
                }
            }
        }

        private boolean isFull(Item next) {
            int unused = Math.floorMod(-bytes, pageBytes);
            return next.bytes() > unused && unused <= (bytes + unused) / UNUSED_DIVISOR;
        }

        /** Writes the remaining pages of this and all higher levels, and returns the root. */
        long finish() throws IOException {
            return parent == null ? write(items) : writeChild(items).finish();
        }

        /** Writes and removes these items, and returns the next level. */
        private Level writeChild(List<Item> content) throws IOException {
            Level above = parent == null ? new Level(BoltLayout.BRANCH, 0) : parent;
            parent = above;
            above.add(new Item(content.get(0).key, 0, _ -> {}, write(content)));
            content.clear();
            return above;
        }

        private long write(List<Item> content) throws IOException {
            long length = HEADER_BYTES + content.stream().mapToLong(Item::bytes).sum();
            int span = (int) ((length + pageBytes - 1) / pageBytes);
            long number = nextPage;
            nextPage += span;
            if (out != null) {
                int start = out.getTotalBytesWritten();
                out.writeFixed64NoTag(number);
                out.writeFixed32NoTag(type | (content.size() << Short.SIZE));
                out.writeFixed32NoTag(span - 1);
                encode(content, out);
                if (out.getTotalBytesWritten() - start != length) {
                    throw new IllegalStateException("a value in page " + number + " has another length than announced");
                }
                out.writeRawBytes(padding, 0, Math.floorMod(-length, pageBytes));
            }
            return number;
        }

        private void encode(List<Item> content, CodedOutputStream target) throws IOException {
            int distance = content.size() * ELEMENT_BYTES;
            for (Item item : content) {
                if (type == BoltLayout.LEAF) {
                    target.writeFixed32NoTag(flags);
                }
                target.writeFixed32NoTag(distance);
                target.writeFixed32NoTag(item.key.length);
                if (type == BoltLayout.LEAF) {
                    target.writeFixed32NoTag(item.valueBytes);
                } else {
                    target.writeFixed64NoTag(item.child);
                }
                distance += item.key.length + item.valueBytes - ELEMENT_BYTES;
            }
            for (Item item : content) {
                target.writeRawBytes(item.key);
                item.value.writeTo(target);
            }
        }
    }
}
