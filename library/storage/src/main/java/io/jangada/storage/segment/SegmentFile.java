package io.jangada.storage.segment;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.file.ZeroFillingReader;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A segment file found in the folder, and its header.
 *
 * @param segmentId the id that a segment with this number has
 * @param header null if both copies are damaged or belong to another segment
 * @param needsRepair whether exactly one of the two copies is damaged
 * @param defect what is wrong with the header, empty if one copy is intact
 * @param size the length of the file, 0 if it cannot be opened
 */
public record SegmentFile(
        long number, long segmentId, @Nullable SegmentHeader header, boolean needsRepair, String defect, long size) {

    public String name() {
        return FileNames.segment(number);
    }

    /** Returns the offset at which the space for records ends. */
    public long end() {
        return header == null ? size : Math.min(size, header.capacity());
    }

    /** Returns all segments in the folder, ordered by number. */
    public static List<SegmentFile> in(Disk disk, FolderIdentity folder) throws IOException {
        List<SegmentFile> found = new ArrayList<>();
        for (String name : FileNames.segmentsIn(disk.list())) {
            found.add(load(disk, folder, FileNames.numberOf(name)));
        }
        return found;
    }

    private static SegmentFile load(Disk disk, FolderIdentity folder, long number) {
        long id = folder.segmentId(number);
        try (DiskFile file = disk.open(FileNames.segment(number))) {
            ByteBuffer bytes = disk.allocate(SegmentHeader.BYTES);
            ZeroFillingReader.read(disk, file, bytes, 0);
            SegmentHeader first = SegmentHeader.decode(bytes);
            String defect = defectOf(bytes, first, folder, number, id);
            ZeroFillingReader.read(disk, file, bytes.clear(), SegmentHeader.COPY_AT);
            SegmentHeader second = SegmentHeader.decode(bytes);
            boolean firstIntact = defect.isEmpty();
            boolean secondIntact = defectOf(bytes, second, folder, number, id).isEmpty();
            SegmentHeader header = firstIntact ? first : secondIntact ? second : null;
            return new SegmentFile(
                    number, id, header, firstIntact != secondIntact, header == null ? defect : "", file.size());
        } catch (IOException e) {
            return new SegmentFile(number, id, null, false, String.valueOf(e.getMessage()), 0);
        }
    }

    private static String defectOf(
            ByteBuffer bytes, @Nullable SegmentHeader header, FolderIdentity folder, long number, long id) {
        if (header == null) {
            return SegmentHeader.defectOf(bytes);
        }
        boolean matches = header.number() == number
                && header.segmentId() == id
                && header.owner().equals(folder.owner());
        return matches ? "" : "this is segment " + header.number() + " of another log, that of " + header.owner();
    }

    /** Durably writes both copies of the header again. One of them must be intact. */
    public void repair(Disk disk) throws IOException {
        SegmentHeader intact = header;
        if (intact == null) {
            throw new IllegalStateException("cannot repair the header of " + name() + ": no copy is intact");
        }
        try (DiskFile file = disk.open(name())) {
            writeHeader(disk, file, intact);
            file.force(true);
        }
    }

    /**
     * Writes both copies of the header, each with its whole block. A disk cannot write a part of an unreadable block.
     */
    static void writeHeader(Disk disk, DiskFile file, SegmentHeader header) throws IOException {
        ByteBuffer block = disk.allocate(Blocks.BYTES);
        header.encode(block);
        file.write(block.clear(), 0);
        file.write(block.clear(), SegmentHeader.COPY_AT);
    }
}
