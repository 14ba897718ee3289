package io.jangada.server.etcdfile;

import static io.jangada.server.etcdfile.BoltLayout.ELEMENT_BYTES;
import static io.jangada.server.etcdfile.BoltLayout.HEADER_BYTES;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Reads the buckets of a bbolt file. It keeps one page for each level of a tree in memory, and checks every number
 * before it uses it. Not thread-safe.
 */
final class BoltReader {
    private static final int MAX_PAGE_BYTES = 1 << 20;
    private static final int MAX_KEY_BYTES = 32 << 10;
    /** The limit of the key-value store. */
    private static final int MAX_VALUE_BYTES = 256 << 20;

    private static final int MAX_DEPTH = 40;
    private static final int READ_BYTES = 256 << 10;

    private final FileChannel channel;
    private final Object name;
    private final long fileBytes;
    private final int pageBytes;
    private final ByteBuffer meta;
    private final long pages;
    private final Map<String, Element> buckets = new HashMap<>();

    /** Receives the elements of a bucket in the order of their keys. */
    @FunctionalInterface
    interface Visitor {
        void accept(Element element) throws IOException;
    }

    /**
     * Reads the meta pages and finds the buckets with these names.
     *
     * @param name the name of the file for error messages
     */
    BoltReader(FileChannel channel, Object name, Set<String> wanted) throws IOException {
        this.channel = channel;
        this.name = name;
        this.fileBytes = channel.size();
        this.pageBytes = meta(0).getInt(BoltLayout.PAGE_SIZE_AT);
        if (pageBytes < BoltLayout.SECTOR_BYTES || pageBytes > MAX_PAGE_BYTES || Integer.bitCount(pageBytes) != 1) {
            throw damaged(BoltLayout.PAGE_SIZE_AT, "the page size is " + pageBytes);
        }
        this.meta = newestMeta();
        this.pages = meta.getLong(BoltLayout.PAGES_AT);
        if (pages < 2 || pages > fileBytes / pageBytes) {
            throw damaged(fileBytes, "it is incomplete and ends here, but should have " + pages + " pages");
        }
        if (fileBytes % BoltLayout.SECTOR_BYTES != 0 && !hasDigest()) {
            throw damaged(fileBytes, "it ends here, which is the end of neither a page nor a digest");
        }
        Walk walk = new Walk(element -> {
            if (element.isBucket && wanted.contains(element.name())) {
                buckets.put(element.name(), element);
            }
        });
        walk.page(meta.getLong(BoltLayout.ROOT_AT), BoltLayout.ROOT_AT, 0);
    }

    /** bbolt would use the other meta page if one is damaged. That can lose the last transaction without an error. */
    private ByteBuffer newestMeta() throws IOException {
        ByteBuffer first = meta(0);
        ByteBuffer second = meta(pageBytes);
        return first.getLong(BoltLayout.TRANSACTION_AT) >= second.getLong(BoltLayout.TRANSACTION_AT) ? first : second;
    }

    private ByteBuffer meta(long offset) throws IOException {
        ByteBuffer page = BoltLayout.wrap(read(offset, BoltLayout.META_BYTES));
        if (page.getInt(BoltLayout.MAGIC_AT) != BoltLayout.MAGIC
                || page.getLong(BoltLayout.CHECKSUM_AT) != BoltLayout.checksum(page)) {
            throw damaged(offset, "the checksum of the meta page is wrong");
        }
        if (page.getInt(BoltLayout.VERSION_AT) != BoltLayout.VERSION) {
            throw damaged(offset, "its format version is " + page.getInt(BoltLayout.VERSION_AT) + " instead of 2");
        }
        return page;
    }

    long fileBytes() {
        return fileBytes;
    }

    /** Returns whether the file ends with a digest, as a backup does. */
    boolean hasDigest() {
        return fileBytes % BoltLayout.SECTOR_BYTES == BoltLayout.DIGEST_BYTES;
    }

    /** Returns the digest of a backup, after comparing it with the one in the file. */
    byte[] checkedDigest(Progress progress) throws IOException {
        long end = fileBytes - BoltLayout.DIGEST_BYTES;
        MessageDigest digest = BoltLayout.digest();
        for (long offset = 0; offset < end; ) {
            byte[] bytes = read(offset, (int) Math.min(READ_BYTES, end - offset));
            digest.update(bytes);
            offset += bytes.length;
            progress.report("Checking the file", offset, end);
        }
        byte[] computed = digest.digest();
        if (!Arrays.equals(computed, read(end, BoltLayout.DIGEST_BYTES))) {
            throw damaged(end, "the SHA-256 digest does not match the bytes before it");
        }
        return computed;
    }

    /** Returns whether no transaction was committed since the file was opened. */
    boolean isUnchanged() throws IOException {
        return newestMeta().equals(meta);
    }

    boolean hasBucket(String bucket) {
        return buckets.containsKey(bucket);
    }

    /** Visits all elements of a bucket. A missing bucket counts as empty. */
    void forEach(String bucket, Visitor visitor) throws IOException {
        Element found = buckets.get(bucket);
        if (found == null) {
            return;
        }
        if (found.length < BoltLayout.BUCKET_BYTES) {
            throw damaged(found.offset, "the bucket '" + bucket + "' is too short");
        }
        long root = BoltLayout.wrap(read(found.offset, Long.BYTES)).getLong();
        Walk walk = new Walk(visitor);
        if (root == 0) {
            walk.leaf(new Node(found.offset + BoltLayout.BUCKET_BYTES, found.length - BoltLayout.BUCKET_BYTES));
        } else {
            walk.page(root, found.offset, 0);
        }
    }

    byte[] read(long offset, int length) throws IOException {
        byte[] bytes = new byte[length];
        try {
            Scratch.readFully(channel, ByteBuffer.wrap(bytes), offset);
        } catch (EOFException e) {
            IOException damage = damaged(channel.size(), "it is incomplete and ends here");
            damage.initCause(e);
            throw damage;
        } catch (IOException e) {
            throw new IOException("cannot read " + name + " at offset " + offset + ": " + e.getMessage(), e);
        }
        return bytes;
    }

    IOException damaged(long offset, String found) {
        return new IOException("the etcd file " + name + " is damaged at offset " + offset + ": " + found
                + ". Use another copy of it");
    }

    /** A key and the position of its value. */
    final class Element {
        final byte[] key;
        final long offset;
        final int length;
        private final boolean isBucket;
        private final Node node;

        private Element(Node node, byte[] key, long offset, int length, boolean isBucket) {
            this.node = node;
            this.key = key;
            this.offset = offset;
            this.length = length;
            this.isBucket = isBucket;
        }

        String name() {
            return new String(key, StandardCharsets.UTF_8);
        }

        byte[] value() throws IOException {
            return node.bytes(offset - node.start, length);
        }

        IOException damaged(String found) {
            return BoltReader.this.damaged(offset, found);
        }
    }

    /** A branch or leaf. Only its first page is in memory, because large values can make it very long. */
    private final class Node {
        final long start;
        final ByteBuffer first;
        long length;
        /** The end of the last element that was read. */
        long used;

        Node(long start, long length) throws IOException {
            if (length < HEADER_BYTES) {
                throw damaged(start, "a page is too short");
            }
            this.start = start;
            this.length = length;
            this.first = BoltLayout.wrap(read(start, (int) Math.min(length, pageBytes)));
            this.used = HEADER_BYTES + (long) count() * ELEMENT_BYTES;
        }

        int count() {
            return first.getShort(BoltLayout.COUNT_AT) & 0xffff;
        }

        /** Returns the key of the next element. Elements must not overlap, so a small file cannot cause much work. */
        byte[] key(long at, long keyBytes, long valueBytes) throws IOException {
            if (at < used || keyBytes == 0 || keyBytes > MAX_KEY_BYTES || valueBytes > MAX_VALUE_BYTES) {
                throw damaged(start, "an element of the page has an impossible position or length");
            }
            used = at + keyBytes + valueBytes;
            requireInside(used);
            return bytes(at, (int) keyBytes);
        }

        byte[] bytes(long at, int count) throws IOException {
            requireInside(at + count);
            if (at + count > first.capacity()) {
                return read(start + at, count);
            }
            byte[] bytes = new byte[count];
            first.get((int) at, bytes);
            return bytes;
        }

        private void requireInside(long end) throws IOException {
            if (end > length) {
                throw damaged(start, "an element ends after its page");
            }
        }
    }

    /** One pass through a tree. */
    private final class Walk {
        private final Visitor visitor;
        private byte[] previous = {};
        /** The key of the branch element that leads to the next leaf. */
        private byte[] lowest = {};

        private long pagesLeft = pages;

        Walk(Visitor visitor) {
            this.visitor = visitor;
        }

        /** @param source the offset of the reference to this page */
        void page(long number, long source, int depth) throws IOException {
            if (number < 2 || number >= pages) {
                throw damaged(source, "it refers to page " + number + ", but has " + pages + " pages");
            }
            Node node = new Node(number * pageBytes, pageBytes);
            long span = 1 + Integer.toUnsignedLong(node.first.getInt(BoltLayout.OVERFLOW_AT));
            if (node.first.getLong(0) != number || span > pages - number) {
                throw damaged(node.start, "page " + number + " has a wrong number or length");
            }
            pagesLeft -= span;
            if (pagesLeft < 0 || depth > MAX_DEPTH) {
                throw damaged(node.start, "its pages do not form a tree");
            }
            node.length = span * pageBytes;
            if (node.first.getShort(BoltLayout.TYPE_AT) == BoltLayout.BRANCH && node.count() > 0) {
                branch(node, depth);
            } else {
                leaf(node);
            }
        }

        private void branch(Node node, int depth) throws IOException {
            for (int i = 0; i < node.count(); i++) {
                long at = HEADER_BYTES + (long) i * ELEMENT_BYTES;
                ByteBuffer element = BoltLayout.wrap(node.bytes(at, ELEMENT_BYTES));
                lowest = node.key(at + unsigned(element), unsigned(element), 0);
                page(element.getLong(), node.start + at, depth + 1);
            }
        }

        void leaf(Node node) throws IOException {
            if (node.first.getShort(BoltLayout.TYPE_AT) != BoltLayout.LEAF) {
                throw damaged(node.start, "a page is neither a branch nor a leaf");
            }
            for (int i = 0; i < node.count(); i++) {
                long at = HEADER_BYTES + (long) i * ELEMENT_BYTES;
                ByteBuffer element = BoltLayout.wrap(node.bytes(at, ELEMENT_BYTES));
                boolean isBucket = (element.getInt() & BoltLayout.BUCKET) != 0;
                long keyAt = at + unsigned(element);
                long keyBytes = unsigned(element);
                long valueBytes = unsigned(element);
                byte[] key = node.key(keyAt, keyBytes, valueBytes);
                if (Arrays.compareUnsigned(previous, key) >= 0 || Arrays.compareUnsigned(lowest, key) > 0) {
                    throw damaged(node.start + keyAt, "a key is out of order");
                }
                previous = key;
                visitor.accept(new Element(node, key, node.start + keyAt + keyBytes, (int) valueBytes, isBucket));
            }
        }
    }

    private static long unsigned(ByteBuffer source) {
        return Integer.toUnsignedLong(source.getInt());
    }
}
