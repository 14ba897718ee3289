package io.jangada;

import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipCodec;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The file with the initial membership in a data folder. {@code docs/internals/formats/log.md} describes its bytes. */
record MembersFile(Disk folder) {
    static final String NAME = "MEMBERS";

    private static final String STAGED = NAME + ".tmp";
    private static final byte[] HEADER = "JANGADAM\0\0\0\1".getBytes(StandardCharsets.US_ASCII);
    private static final int MAX_BYTES = 16 << 20;

    boolean exists() throws IOException {
        return folder.list().contains(NAME);
    }

    /** Returns the membership in the file, which must exist. Returns null if the file is damaged. */
    @Nullable
    Membership read() throws IOException {
        try (DiskFile file = folder.open(NAME)) {
            long size = file.size();
            if (size < HEADER.length + Integer.BYTES || size > MAX_BYTES) {
                return null;
            }
            ByteBuffer content = ByteBuffer.allocate((int) size);
            file.read(content, 0);
            byte[] bytes = content.array();
            int end = bytes.length - Integer.BYTES;
            boolean intact = content.getInt(end) == checksum(bytes, end)
                    && Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length);
            return intact ? MembershipCodec.decode(Arrays.copyOfRange(bytes, HEADER.length, end)) : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns {@link Membership#NONE} if the file is missing or damaged. */
    Membership readOrNone() throws IOException {
        return Objects.requireNonNullElse(exists() ? read() : null, Membership.NONE);
    }

    /** Replaces the file atomically and durably. */
    void write(Membership membership) throws IOException {
        byte[] encoded = MembershipCodec.encode(membership);
        ByteBuffer content = ByteBuffer.allocate(HEADER.length + encoded.length + Integer.BYTES);
        content.put(HEADER).put(encoded);
        content.putInt(checksum(content.array(), content.position())).flip();
        if (folder.list().contains(STAGED)) {
            folder.delete(STAGED);
        }
        try (DiskFile file = folder.create(STAGED)) {
            file.write(content, 0);
            file.force(true);
        }
        folder.rename(STAGED, NAME);
        folder.sync();
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
