package io.jangada.testkit.disk;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The bytes of one file: the written content, the durable content, and the previous durable content. Guarded by the
 * monitor of its disk.
 */
final class SimFile {
    private static final int SECTOR = SimDisk.SECTOR_BYTES;

    /** The content that readers see. The length of each of the three arrays is a multiple of the sector size. */
    private byte[] live = new byte[0];
    /** The content on the disk, except for the sectors in {@link #misdirected}. */
    private byte[] durable = new byte[0];
    /** The content that each sector had on the disk before its latest write. */
    private byte[] previous = new byte[0];

    private int liveSize;
    private int durableSize;
    /** Sectors that the next force writes. */
    private final BitSet dirty = new BitSet();
    /**
     * Sectors whose written content no force writes to the disk: a force has failed, or the disk has lost the write.
     */
    private final BitSet lost = new BitSet();
    /** Sectors that cannot be read from the disk until they are written. */
    private final BitSet unreadable = new BitSet();
    /** Sectors written since the latest force, whether their content changed or not. */
    private BitSet writtenSinceForce = new BitSet();
    /** Sectors written before the latest force and after the previous one. */
    private BitSet lastForced = new BitSet();
    /** The content of sectors that a misdirected write has overwritten. */
    private final Map<Integer, byte[]> misdirected = new TreeMap<>();

    SimFile() {}

    SimFile(byte[] content) {
        live = Arrays.copyOf(content, roomFor(content.length, 0));
        durable = live.clone();
        previous = live.clone();
        liveSize = content.length;
        durableSize = content.length;
    }

    SimFile copy() {
        SimFile copy = new SimFile();
        copy.live = live.clone();
        copy.durable = durable.clone();
        copy.previous = previous.clone();
        copy.liveSize = liveSize;
        copy.durableSize = durableSize;
        copy.writtenSinceForce.or(writtenSinceForce);
        copy.lastForced.or(lastForced);
        copy.dirty.or(dirty);
        copy.lost.or(lost);
        copy.unreadable.or(unreadable);
        copy.misdirected.putAll(misdirected);
        return copy;
    }

    int size() {
        return liveSize;
    }

    byte[] content() {
        return Arrays.copyOf(live, liveSize);
    }

    /** Returns the first sector of this range that is unreadable and must be read from the disk, or -1. */
    int unreadableIn(long position, int length) {
        int end = Math.toIntExact(Math.min(position + length, liveSize));
        int sector = unreadable.nextSetBit((int) Math.min(position, liveSize) / SECTOR);
        while (sector >= 0 && (dirty.get(sector) || lost.get(sector))) {
            sector = unreadable.nextSetBit(sector + 1);
        }
        return sector >= 0 && sector * SECTOR < end ? sector : -1;
    }

    int read(ByteBuffer target, long position) {
        int count = (int) Math.max(0, Math.min(target.remaining(), liveSize - position));
        if (count > 0) {
            target.put(live, (int) position, count);
        }
        return count;
    }

    /**
     * Writes {@code length} bytes. Leading sectors that the disk already has stay clean: writing a block again to
     * append to it puts its old content at no risk.
     */
    void write(ByteBuffer source, int length, long position) {
        if (length == 0) {
            return;
        }
        int end = Math.toIntExact(position + length);
        if (end > live.length) {
            live = Arrays.copyOf(live, roomFor(end, live.length));
        }
        source.get(live, (int) position, length);
        liveSize = Math.max(liveSize, end);
        int from = (int) position / SECTOR;
        int to = (end + SECTOR - 1) / SECTOR;
        writtenSinceForce.set(from, to);
        while (from < to && isOnDisk(from)) {
            from++;
        }
        dirty.set(from, to);
        lost.clear(from, to);
    }

    /** Returns how many leading bytes of the source are equal to the written content at this position. */
    int commonPrefix(ByteBuffer source, long position) {
        int from = (int) Math.min(position, liveSize);
        int mismatch = source.mismatch(ByteBuffer.wrap(live, from, liveSize - from));
        return mismatch < 0 ? source.remaining() : mismatch;
    }

    /** Returns whether the disk has a readable copy of this sector's written content. */
    private boolean isOnDisk(int sector) {
        int start = sector * SECTOR;
        int end = start + SECTOR;
        return end <= durableSize
                && !dirty.get(sector)
                && !lost.get(sector)
                && !unreadable.get(sector)
                && !misdirected.containsKey(sector)
                && Arrays.equals(live, start, end, durable, start, end);
    }

    private static int roomFor(int needed, int present) {
        int sectors = (Math.max(needed, present + present / 2) + SECTOR - 1) / SECTOR;
        return sectors * SECTOR;
    }

    void truncate(long size) {
        if (size < liveSize) {
            Arrays.fill(live, (int) size, liveSize, (byte) 0);
            dirty.set((int) size / SECTOR, (liveSize + SECTOR - 1) / SECTOR);
            liveSize = (int) size;
        }
    }

    /** Writes all dirty sectors to the disk. */
    void force() {
        for (int from = nextDirty(0); from >= 0; from = nextDirty(from)) {
            int to = dirty.nextClearBit(from);
            persist(from, to);
            from = to;
        }
        finishForce();
    }

    /** Returns the first sector that the latest force covered. */
    int forcedFrom() {
        return Math.max(0, lastForced.nextSetBit(0));
    }

    /** Returns the sector after the last one that the latest force covered. */
    int forcedTo() {
        return lastForced.length();
    }

    /** Returns the first dirty sector from this one on, or -1. */
    int nextDirty(int from) {
        return dirty.nextSetBit(from);
    }

    /** Writes these sectors to the disk. */
    void persist(int from, int to) {
        grow();
        int start = from * SECTOR;
        int length = Math.min(to * SECTOR, live.length) - start;
        System.arraycopy(durable, start, previous, start, length);
        System.arraycopy(live, start, durable, start, length);
        dirty.clear(from, to);
        unreadable.clear(from, to);
        if (!misdirected.isEmpty()) {
            misdirected.keySet().removeIf(sector -> sector >= from && sector < to);
        }
    }

    /** Loses the write of this sector. Readers notice only after a power failure. */
    void lose(int sector) {
        grow();
        dirty.clear(sector);
        lost.set(sector);
    }

    /** Ends a force after all its sectors have been written or lost. The durable size is now the written size. */
    void finishForce() {
        grow();
        dirty.clear();
        durableSize = liveSize;
        if (!writtenSinceForce.isEmpty()) {
            lastForced = writtenSinceForce;
            writtenSinceForce = new BitSet();
        }
    }

    private void grow() {
        if (durable.length < live.length) {
            durable = Arrays.copyOf(durable, live.length);
            previous = Arrays.copyOf(previous, live.length);
        }
    }

    /** Simulates a failed force: its sectors count as clean but are not on the disk. */
    void failForce(FailedForce how) {
        grow();
        if (how == FailedForce.KEEPS_PAGES) {
            lost.or(dirty);
        } else {
            for (int sector = nextDirty(0); sector >= 0; sector = nextDirty(sector + 1)) {
                System.arraycopy(onDisk(sector), 0, live, sector * SECTOR, SECTOR);
            }
        }
        dirty.clear();
    }

    boolean hasUnsynced() {
        return !dirty.isEmpty();
    }

    /** Returns the offset of the first unsynced byte, rounded down to a sector. */
    long unsyncedFrom() {
        return (long) dirty.nextSetBit(0) * SECTOR;
    }

    /** Returns the end of the unsynced bytes, rounded up to a sector. */
    long unsyncedTo() {
        return Math.min((long) dirty.length() * SECTOR, liveSize);
    }

    /** Simulates a power failure. */
    void crash(String name, Survival survival) {
        grow();
        for (int sector = dirty.nextSetBit(0); sector >= 0; sector = dirty.nextSetBit(sector + 1)) {
            int start = sector * SECTOR;
            Random noise = survival.spoils(name, start);
            if (noise != null && start < live.length) {
                spoil(sector, noise);
                continue;
            }
            int kept = Math.min(survival.bytesOf(name, start), Math.max(0, live.length - start));
            if (kept > 0) {
                byte[] before = onDisk(sector);
                System.arraycopy(before, 0, previous, start, SECTOR);
                System.arraycopy(before, kept, durable, start + kept, SECTOR - kept);
                System.arraycopy(live, start, durable, start, kept);
                durableSize = Math.max(durableSize, Math.min(start + kept, liveSize));
                misdirected.remove(sector);
                if (kept == SECTOR) {
                    unreadable.clear(sector);
                }
            }
        }
        writtenSinceForce.clear();
        dirty.clear();
        lost.clear();
        live = durable.clone();
        misdirected.forEach((sector, content) -> System.arraycopy(content, 0, live, sector * SECTOR, SECTOR));
        liveSize = durableSize;
    }

    private void spoil(int sector, Random noise) {
        byte[] before = onDisk(sector);
        int from = Arrays.mismatch(before, inMemory(sector));
        if (from >= 0) {
            byte[] filling = new byte[SECTOR - from];
            noise.nextBytes(filling);
            int start = sector * SECTOR;
            System.arraycopy(before, 0, previous, start, SECTOR);
            System.arraycopy(before, 0, durable, start, from);
            System.arraycopy(filling, 0, durable, start + from, filling.length);
            durableSize = Math.max(durableSize, Math.min(start + SECTOR, liveSize));
            misdirected.remove(sector);
        }
    }

    /** Returns the disk's content of this sector. */
    private byte[] onDisk(int sector) {
        byte[] stray = misdirected.get(sector);
        return stray != null ? stray.clone() : Arrays.copyOfRange(durable, sector * SECTOR, (sector + 1) * SECTOR);
    }

    /** Returns the number of sectors that the disk has of the file. */
    int sectorsOnDisk() {
        return (durableSize + SECTOR - 1) / SECTOR;
    }

    /** Returns the written content of this sector. */
    byte[] inMemory(int sector) {
        return Arrays.copyOfRange(live, sector * SECTOR, (sector + 1) * SECTOR);
    }

    /** Overwrites this sector on the disk by a write that was meant for another place. */
    void receiveMisdirected(int sector, byte[] content) {
        misdirected.put(sector, content.clone());
    }

    boolean hasMisdirected(int sector) {
        return misdirected.containsKey(sector);
    }

    /**
     * Changes the disk's content of this sector. Readers see the change unless memory has newer content.
     *
     * @return whether the content has changed
     */
    boolean damage(int sector, Consumer<byte[]> change) {
        byte[] before = onDisk(sector);
        byte[] after = before.clone();
        change.accept(after);
        System.arraycopy(after, 0, durable, sector * SECTOR, SECTOR);
        misdirected.remove(sector);
        if (!dirty.get(sector) && !lost.get(sector)) {
            System.arraycopy(after, 0, live, sector * SECTOR, SECTOR);
        }
        return !Arrays.equals(before, after);
    }

    /** Returns the content that this sector had on the disk before its latest write. */
    byte[] previous(int sector) {
        return Arrays.copyOfRange(previous, sector * SECTOR, (sector + 1) * SECTOR);
    }

    void makeUnreadable(int sector) {
        unreadable.set(sector);
    }
}
