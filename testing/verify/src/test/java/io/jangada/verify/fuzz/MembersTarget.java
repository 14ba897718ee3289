package io.jangada.verify.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.BundleParsers;
import io.jangada.api.ClusterId;
import io.jangada.server.cluster.Identity;
import io.jangada.server.data.IdentityFile;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.verify.fuzz.Pieces.Piece;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The files with the first members: {@code MEMBERS} of a node, and {@code MEMBER} of a server. */
final class MembersTarget implements FuzzTarget {
    private static final int OF_SERVER = 1;

    private final TemporaryFolder folder = new TemporaryFolder();
    private final IdentityFile identity = new IdentityFile(folder.path());
    private final Path identityPath = folder.path().resolve("MEMBER");

    @Override
    public List<byte[]> startInputs() throws IOException {
        Disk disk = new MemoryDisk();
        BundleParsers.writeMembers(disk, Samples.MEMBERSHIP);
        identity.write(new Identity(new ClusterId(7), Samples.ONE, "a", "token", Samples.MEMBERSHIP));
        String text = Files.readString(identityPath);
        // Older versions write no checksum, so a file without one is valid.
        String unchecked = text.substring(0, text.lastIndexOf("crc32c"));
        return List.of(
                Pieces.join(Pieces.piece(0, Samples.read(disk, BundleParsers.MEMBERS_FILE))),
                Pieces.join(Pieces.piece(OF_SERVER, text.getBytes(UTF_8))),
                Pieces.join(Pieces.piece(OF_SERVER, unchecked.getBytes(UTF_8))));
    }

    @Override
    public boolean accepts(byte[] input) throws Exception {
        Piece piece = Pieces.whole(input);
        if (piece.has(OF_SERVER)) {
            Files.write(identityPath, piece.bytes());
            return Rejection.passes(IOException.class, identity::read);
        }
        Disk disk = new MemoryDisk();
        Samples.write(disk, BundleParsers.MEMBERS_FILE, Pieces.withChecksum(piece.bytes()));
        return BundleParsers.readMembers(disk) != null;
    }

    @Override
    public void close() {
        folder.close();
    }
}
