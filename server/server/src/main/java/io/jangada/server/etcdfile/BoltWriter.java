package io.jangada.server.etcdfile;

import static io.jangada.server.etcdfile.BoltLayout.ELEMENT_BYTES;
import static io.jangada.server.etcdfile.BoltLayout.HEADER_BYTES;

import java.io.BufferedOutputStream;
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
 * Writes a bbolt file and its digest as a stream. It builds each tree from the leaves upwards, and keeps the elements
 * of about one page for each level in memory.
 *
 * <p>The first pages contain the number of the last one. So a first pass only counts the pages, and reads no values.
 */
final class BoltWriter {
    static final int PAGE_BYTES = 4096;

    private static final int FREE_LIST_PAGE = 2;
    private static final int BUFFER_BYTES = 64 << 10;

    private final int pageBytes;
    /** Null in the first pass. */
    private final @Nullable OutputStream out;

    private long nextPage = FREE_LIST_PAGE + 1;

    /** The content of a bucket. */
    @FunctionalInterface
    interface Content {
        /** Adds the elements in the order of their keys, the same ones at each call. */
        void addTo(Tree tree) throws IOException;
    }

    /** Reads a value. */
    @FunctionalInterface
    interface Value {
        byte[] read() throws IOException;
    }

    private BoltWriter(int pageBytes, @Nullable OutputStream out) {
        this.pageBytes = pageBytes;
        this.out = out;
    }

    /** Writes these buckets, whose names are ASCII. Flushes the target but does not close it. */
    static void write(SortedMap<String, Content> buckets, int pageBytes, OutputStream target) throws IOException {
        BoltWriter counter = new BoltWriter(pageBytes, null);
        long root = counter.buckets(buckets);
        MessageDigest digest = BoltLayout.digest();
        OutputStream out = new BufferedOutputStream(new DigestOutputStream(target, digest), BUFFER_BYTES);
        BoltWriter writer = new BoltWriter(pageBytes, out);
        out.write(writer.meta(0, root, counter.nextPage));
        out.write(writer.meta(1, root, counter.nextPage));
        out.write(writer.page(FREE_LIST_PAGE, BoltLayout.FREE_LIST, 0, 1));
        if (writer.buckets(buckets) != root) {
            throw new IllegalStateException("the content of a bucket has changed between the two passes");
        }
        // etcd sends the digest as a message of its own.
        out.flush();
        target.write(digest.digest());
        target.flush();
    }

    private byte[] meta(int number, long root, long pages) {
        byte[] bytes = page(number, BoltLayout.META, 0, 1);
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

    private byte[] page(long number, short type, int count, int span) {
        byte[] page = new byte[span * pageBytes];
        BoltLayout.wrap(page)
                .putLong(number)
                .putShort(type)
                .putShort((short) count)
                .putInt(span - 1);
        return page;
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

        private Tree(int flags) {
            this.leaves = new Level(BoltLayout.LEAF, flags);
        }

        void add(byte[] key, byte[] value) throws IOException {
            add(key, value.length, () -> value);
        }

        void add(byte[] key, int valueBytes, Value value) throws IOException {
            leaves.add(new Item(key, valueBytes, value, 0));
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
        /** The size of a page with all items but the last two, which stay for the last page. */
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
                if (ready >= MIN_ITEMS && bytes + items.get(ready).bytes() > pageBytes) {
                    writeChild(items.subList(0, ready));
                    bytes = HEADER_BYTES;
                }
            }
        }

        /** Writes the remaining pages of this and all higher levels, and returns the root. */
        long finish() throws IOException {
            return parent == null ? write(items) : writeChild(items).finish();
        }

        /** Writes and removes these items, and returns the next level. */
        private Level writeChild(List<Item> content) throws IOException {
            Level above = parent == null ? new Level(BoltLayout.BRANCH, 0) : parent;
            parent = above;
            above.add(new Item(content.get(0).key, 0, () -> new byte[0], write(content)));
            content.clear();
            return above;
        }

        private long write(List<Item> content) throws IOException {
            long length = HEADER_BYTES + content.stream().mapToLong(Item::bytes).sum();
            int span = (int) ((length + pageBytes - 1) / pageBytes);
            long number = nextPage;
            nextPage += span;
            if (out != null) {
                out.write(encode(content, page(number, type, content.size(), span)));
            }
            return number;
        }

        private byte[] encode(List<Item> content, byte[] target) throws IOException {
            ByteBuffer page = BoltLayout.wrap(target).position(HEADER_BYTES);
            int at = HEADER_BYTES + content.size() * ELEMENT_BYTES;
            for (Item item : content) {
                int distance = at - page.position();
                if (type == BoltLayout.LEAF) {
                    page.putInt(flags).putInt(distance).putInt(item.key.length).putInt(item.valueBytes);
                } else {
                    page.putInt(distance).putInt(item.key.length).putLong(item.child);
                }
                page.put(at, item.key).put(at + item.key.length, item.value.read());
                at += item.key.length + item.valueBytes;
            }
            return target;
        }
    }
}
