package io.jangada.testkit.disk;

import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the sectors of a force to the places that a {@link Placement} selects. Guarded by the monitor of its disk. */
final class SectorWriter {
    private Placement placement = Placement.RIGHT;
    /** The file and the sector that the latest misdirected write has overwritten. */
    private @Nullable SimFile misdirectedFile;

    private int misdirectedSector;

    void setPlacement(Placement newPlacement) {
        placement = newPlacement;
    }

    /** Copies the position of the misdirected write to the copy of a disk. */
    void copyTo(SectorWriter copy, IdentityHashMap<SimFile, SimFile> copies) {
        SimFile file = misdirectedFile;
        if (file != null) {
            copy.misdirectedFile = copies.computeIfAbsent(file, SimFile::copy);
            copy.misdirectedSector = misdirectedSector;
        }
    }

    /** Writes all dirty sectors of the file. */
    void force(String name, SimFile file, Map<String, SimFile> files) {
        if (placement == Placement.RIGHT) {
            file.force();
            return;
        }
        for (int sector = file.nextDirty(0); sector >= 0; sector = file.nextDirty(sector + 1)) {
            Sector meant = new Sector(name, (long) sector * SimDisk.SECTOR_BYTES);
            Sector place = placement.of(meant);
            if (place == null || isMisdirected(meant, file, place, files)) {
                file.lose(sector);
            } else {
                file.persist(sector, sector + 1);
            }
        }
        file.finishForce();
    }

    private boolean isMisdirected(Sector meant, SimFile file, Sector place, Map<String, SimFile> files) {
        SimFile other = files.get(place.file());
        boolean hasMisdirected = misdirectedFile != null && misdirectedFile.hasMisdirected(misdirectedSector);
        if (hasMisdirected || place.equals(meant) || other == null || place.number() >= other.sectorsOnDisk()) {
            return false;
        }
        other.receiveMisdirected(place.number(), file.inMemory(meant.number()));
        misdirectedFile = other;
        misdirectedSector = place.number();
        return true;
    }
}
