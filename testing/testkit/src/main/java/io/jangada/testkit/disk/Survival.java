package io.jangada.testkit.disk;

import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Decides which unsynced changes of a {@link SimDisk} survive a power failure. */
public interface Survival {

    /** No unsynced change survives. */
    Survival NOTHING = new Survival() {
        @Override
        public int bytesOf(String file, long sectorOffset) {
            return 0;
        }

        @Override
        public boolean keepsDirectoryChange(int number) {
            return false;
        }
    };

    /** All changes survive: the power failed after the last write. */
    Survival EVERYTHING = upTo(Long.MAX_VALUE);

    /**
     * Returns how many leading bytes of this unsynced sector have reached the disk, from 0 to
     * {@link SimDisk#SECTOR_BYTES}. The rest keeps its old content.
     */
    int bytesOf(String file, long sectorOffset);

    /** Returns whether this unsynced change of the directory has reached the disk. Changes are numbered from 0. */
    boolean keepsDirectoryChange(int number);

    /**
     * Returns the source of random bytes that replace the changed part of this unsynced sector; null if the sector has
     * only old and new bytes. Unchanged bytes survive in any case.
     */
    default @Nullable Random spoils(String file, long sectorOffset) {
        return null;
    }

    /** Returns the case in which each file keeps its changes before this offset, and all directory changes survive. */
    static Survival upTo(long offset) {
        return new Survival() {
            @Override
            public int bytesOf(String file, long sectorOffset) {
                return (int) Math.max(0, Math.min(SimDisk.SECTOR_BYTES, offset - sectorOffset));
            }

            @Override
            public boolean keepsDirectoryChange(int number) {
                return true;
            }
        };
    }

    /**
     * Returns the case in which each file keeps the changed sectors that start at this offset or later, and all
     * directory changes survive. Disks do not guarantee the order of writes.
     */
    static Survival from(long offset) {
        return new Survival() {
            @Override
            public int bytesOf(String file, long sectorOffset) {
                return sectorOffset >= offset ? SimDisk.SECTOR_BYTES : 0;
            }

            @Override
            public boolean keepsDirectoryChange(int number) {
                return true;
            }
        };
    }

    /**
     * Returns the case in which a random subset of the sectors and directory changes survives. Some sectors are torn.
     */
    static Survival random(Random random) {
        double whole = random.nextInt(4) == 0 ? 0 : random.nextDouble();
        double torn = random.nextInt(3) == 0 ? 0 : random.nextDouble() * 0.3;
        return new Survival() {
            @Override
            public int bytesOf(String file, long sectorOffset) {
                if (random.nextDouble() < torn) {
                    return random.nextInt(SimDisk.SECTOR_BYTES + 1);
                }
                return random.nextDouble() < whole ? SimDisk.SECTOR_BYTES : 0;
            }

            @Override
            public boolean keepsDirectoryChange(int number) {
                return random.nextBoolean();
            }
        };
    }
}
