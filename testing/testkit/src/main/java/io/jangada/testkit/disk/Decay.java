package io.jangada.testkit.disk;

import java.io.IOException;
import java.util.Arrays;
import java.util.Random;

/**
 * Damages single sectors of a {@link SimDisk}.
 *
 * <p>Each method changes the durable content. Readers see the damage at once, unless memory has newer content. All
 * methods return whether anything has changed.
 */
public final class Decay {
    private final SimDisk disk;

    Decay(SimDisk disk) {
        this.disk = disk;
    }

    /** Inverts one bit. */
    public boolean flipBit(String name, long offset, int bit) throws IOException {
        Sector sector = Sector.holding(name, offset);
        int at = (int) (offset - sector.offset());
        return disk.damage(sector, file -> file.damage(sector.number(), bytes -> bytes[at] ^= (byte) (1 << bit)));
    }

    /** Fills the sector with random bytes. */
    public boolean corrupt(Sector sector, Random noise) throws IOException {
        return disk.damage(sector, file -> file.damage(sector.number(), noise::nextBytes));
    }

    /** Fills the sector with zeros. */
    public boolean zero(Sector sector) throws IOException {
        return disk.damage(sector, file -> file.damage(sector.number(), bytes -> Arrays.fill(bytes, (byte) 0)));
    }

    /** Restores the content that the sector had before its latest write. */
    public boolean stale(Sector sector) throws IOException {
        return disk.damage(sector, file -> {
            byte[] old = file.previous(sector.number());
            return file.damage(sector.number(), bytes -> System.arraycopy(old, 0, bytes, 0, bytes.length));
        });
    }

    /** Makes the sector unreadable until it is written again (a latent sector error). */
    public boolean unreadable(Sector sector) throws IOException {
        return disk.damage(sector, file -> {
            file.makeUnreadable(sector.number());
            return true;
        });
    }

    /** Moves the latest write of one sector to another sector. */
    public boolean misdirect(Sector meant, Sector hit) throws IOException {
        byte[][] content = new byte[1][];
        disk.damage(meant, file -> {
            content[0] = file.inMemory(meant.number());
            return true;
        });
        boolean strayed = disk.damage(
                hit,
                file -> file.damage(hit.number(), bytes -> System.arraycopy(content[0], 0, bytes, 0, bytes.length)));
        return stale(meant) || strayed;
    }
}
