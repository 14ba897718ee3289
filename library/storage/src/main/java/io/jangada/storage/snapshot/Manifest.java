package io.jangada.storage.snapshot;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The list of the state files in a snapshot, with their identities and checksums. The content of such a snapshot is the
 * manifest, followed by the files ({@code docs/internals/formats/snapshot.md}).
 *
 * <p>A manifest has four bytes for each chunk of the state: 64 KiB for 1 GiB in chunks of 64 KiB.
 */
public final class Manifest {
    /** Enough for 1 TiB in chunks of 64 KiB. A longer manifest is damaged. */
    static final int MAX_BYTES = 64 << 20;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,127}");
    private static final int MAGIC = 0x4a4d414e; // "JMAN"
    private static final int VERSION = 1;

    private final List<SnapshotPart> parts;
    private final byte[] encoded;
    /** The offset of each file in the content, and the end of the last file. */
    private final long[] starts;

    private Manifest(List<SnapshotPart> parts, byte[] encoded) {
        this.parts = parts;
        this.encoded = encoded;
        this.starts = new long[parts.size() + 1];
        starts[0] = encoded.length;
        for (int number = 0; number < parts.size(); number++) {
            starts[number + 1] = starts[number] + parts.get(number).sizeBytes();
        }
    }

    /**
     * Returns the manifest of these files, which all have chunks of this size.
     *
     * @throws IllegalArgumentException if a name is invalid or not unique, or the state is too large
     */
    static Manifest of(List<SnapshotPart> parts, int chunkBytes) {
        requireNames(parts);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(MAGIC);
            out.writeInt(VERSION);
            out.writeInt(chunkBytes);
            out.writeInt(parts.size());
            for (SnapshotPart part : parts) {
                out.writeByte(part.name().length());
                out.write(part.name().getBytes(StandardCharsets.US_ASCII));
                out.writeLong(part.sizeBytes());
                out.write(HexFormat.of().parseHex(part.identity()));
                for (int chunk = 0; chunk < part.chunks(); chunk++) {
                    out.writeInt(part.checksum(chunk));
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot write to memory", e);
        }
        if (bytes.size() > MAX_BYTES) {
            throw new IllegalArgumentException("the state is too large: its manifest has " + bytes.size()
                    + " bytes, and the limit is " + MAX_BYTES + ", which suffices for 1 TiB in chunks of 64 KiB");
        }
        return new Manifest(List.copyOf(parts), bytes.toByteArray());
    }

    private static void requireNames(List<SnapshotPart> parts) {
        Set<String> names = new HashSet<>();
        for (SnapshotPart part : parts) {
            if (!NAME.matcher(part.name()).matches() || !names.add(part.name())) {
                throw new IllegalArgumentException("invalid or duplicate name '" + part.name()
                        + "' of a state file: use 1 to 128 letters, digits, dots, hyphens and underscores, and do not"
                        + " start with a dot");
            }
        }
    }

    /** Decodes the manifest of a snapshot that has announced this length of its content. */
    static Manifest decode(byte[] encoded, long contentBytes) throws SnapshotFormatException {
        Manifest manifest = decode(encoded);
        if (manifest.contentBytes() != contentBytes) {
            throw new SnapshotFormatException(
                    0,
                    "the manifest and its files have " + manifest.contentBytes() + " bytes instead of the announced "
                            + contentBytes);
        }
        return manifest;
    }

    /** Decodes a manifest. Checks everything, because it may come from another node. */
    static Manifest decode(byte[] encoded) throws SnapshotFormatException {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        try {
            if (in.getInt() != MAGIC) {
                throw new SnapshotFormatException(0, "the magic number of the manifest is missing");
            }
            int version = in.getInt();
            if (version != VERSION) {
                throw new SnapshotFormatException(
                        4,
                        "the manifest has format version " + version + ", but this release reads only version "
                                + VERSION);
            }
            int chunkBytes = in.getInt();
            int count = in.getInt();
            if (chunkBytes < SnapshotLayout.MIN_CHUNK_BYTES || chunkBytes > SnapshotLayout.MAX_CHUNK_BYTES) {
                throw new SnapshotFormatException(8, "the manifest has chunks of " + chunkBytes + " bytes");
            }
            List<SnapshotPart> parts = new ArrayList<>();
            for (int number = 0; number < count; number++) {
                parts.add(part(in, chunkBytes));
            }
            if (count < 1 || in.hasRemaining()) {
                throw new SnapshotFormatException(in.position(), "the length of the manifest is wrong");
            }
            requireNames(parts);
            return new Manifest(List.copyOf(parts), encoded.clone());
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            String why = e instanceof BufferUnderflowException ? "it ends too early" : e.getMessage();
            SnapshotFormatException wrong =
                    new SnapshotFormatException(in.position(), "the manifest is invalid: " + why);
            wrong.initCause(e);
            throw wrong;
        }
    }

    private static SnapshotPart part(ByteBuffer in, int chunkBytes) throws SnapshotFormatException {
        byte[] name = new byte[in.get() & 0xff];
        in.get(name);
        long size = in.getLong();
        byte[] identity = new byte[PartIdentities.BYTES];
        in.get(identity);
        long chunks = size < 0 ? -1 : SnapshotPart.chunks(size, chunkBytes);
        if (chunks < 0 || chunks > in.remaining() / Integer.BYTES) {
            throw new SnapshotFormatException(in.position(), "the manifest has a file of " + size + " bytes");
        }
        int[] checksums = new int[(int) chunks];
        Arrays.setAll(checksums, chunk -> in.getInt());
        return new SnapshotPart(
                new String(name, StandardCharsets.US_ASCII),
                size,
                HexFormat.of().formatHex(identity),
                chunkBytes,
                checksums);
    }

    /** Returns a manifest in which these files follow a further one. */
    public Manifest after(String name, byte[] content) {
        int chunkBytes = parts.get(0).chunkBytes();
        PartHasher hasher = PartHasher.withDigest(chunkBytes);
        for (int at = 0; at < content.length; at += chunkBytes) {
            hasher.add(ByteBuffer.wrap(content, at, Math.min(chunkBytes, content.length - at)));
        }
        return of(Stream.concat(Stream.of(hasher.finish(name)), parts.stream()).toList(), chunkBytes);
    }

    List<SnapshotPart> parts() {
        return parts;
    }

    /** Returns the encoded manifest. Do not modify the array. */
    public byte[] encoded() {
        return encoded;
    }

    /** Returns the length of the content: the manifest and all files. */
    public long contentBytes() {
        return starts[parts.size()];
    }

    /** Returns the offset in the content at which the file at this position of the list starts. */
    long startOf(int number) {
        return starts[number];
    }

    /**
     * Returns the position in the list of the file that contains this offset of the content. The offset must be after
     * the manifest and before the end.
     */
    int partAt(long offset) {
        int found = Arrays.binarySearch(starts, offset);
        int number = found >= 0 ? found : -found - 2;
        while (starts[number + 1] == starts[number]) {
            number++; // an empty file has the same offset as the next one
        }
        return number;
    }

    /** Returns the names that the state files have in the log folder. */
    Set<String> fileNames() {
        return parts.stream().map(SnapshotPart::fileName).collect(Collectors.toSet());
    }
}
