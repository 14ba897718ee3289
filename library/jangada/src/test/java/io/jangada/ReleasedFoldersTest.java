package io.jangada;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.core.model.NodeId;
import io.jangada.rig.StableLeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens folders that release 0.2.0 has written with {@link Lines}. They have neither checkpoints nor the file with the
 * first members.
 *
 * <ul>
 *   <li>{@code n1} and {@code n2}: two voters with the lines a and b. Node 1 has a snapshot after a.
 *   <li>{@code host}: the only voter of group 7, with the line c.
 * </ul>
 */
@Timeout(120)
class ReleasedFoldersTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final LocalNetwork network = new LocalNetwork();
    private final Path folder;

    ReleasedFoldersTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        try (ZipInputStream zip = new ZipInputStream(
                requireNonNull(ReleasedFoldersTest.class.getResourceAsStream("/folders-0cdd3750.zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder.resolve(entry.getName());
                Files.createDirectories(requireNonNull(file.getParent()));
                Files.copy(zip, file);
            }
        }
    }

    private RaftNode<String> start(int id, Lines lines) throws IOException {
        return Jangada.builder(lines)
                .network(network)
                .directory(folder.resolve("n" + id))
                .self(NodeId.of(id), "n" + id + ":1")
                .peer(NodeId.of(3 - id), "n" + (3 - id) + ":1")
                .requestTimeout(PATIENCE)
                .start();
    }

    @Test
    void aGroupContinuesAndKeepsItsCommitIndexFromThenOn() throws IOException {
        try (RaftNode<String> one = start(1, new Lines());
                RaftNode<String> two = start(2, new Lines())) {
            StableLeader.await(List.of(one, two));
            assertThat(one.propose("next".getBytes(StandardCharsets.UTF_8)).join())
                    .isEqualTo("3");
            two.readBarrier().join();
        }
        for (int id = 1; id <= 2; id++) {
            Lines lines = new Lines();
            try (RaftNode<String> alone = start(id, lines)) {
                assertThat(alone.read(ReadLevel.LOCAL, lines::all).join()).containsExactly("a", "b", "next");
            }
            assertPrivate(folder.resolve("n" + id));
        }
    }

    @Test
    void aHostRestartsItsGroupWithoutSettingsForTheMembers() throws IOException {
        for (int run = 0; run < 2; run++) {
            try (RaftHost host = RaftHost.builder()
                    .self(NodeId.of(1), "n1:1")
                    .network(network)
                    .directory(folder.resolve("host"))
                    .start()) {
                assertThat(host.groups()).containsExactly(new GroupId(7));
                Lines lines = new Lines();
                RaftNode<String> node = host.group(new GroupId(7), lines)
                        .requestTimeout(PATIENCE)
                        .start();
                assertThat(node.read(lines::all).join()).containsExactly("c");
            }
        }
        assertPrivate(folder.resolve("host"));
        try (Stream<Path> files = Files.list(folder.resolve("host/groups/7"))) {
            assertThat(files.map(Path::toString)).allMatch(name -> name.matches(".*(MEMBERS|\\.snapshot)"));
        }
        // A released host opens its list of groups as the log of a node, and accepts only version 3.
        assertThat(ByteBuffer.wrap(Files.readAllBytes(folder.resolve("host/host/IDENTITY")))
                        .getInt(8))
                .isGreaterThan(3);
    }

    /** Released versions created folders that all users could read. */
    private static void assertPrivate(Path tree) throws IOException {
        if (OS.WINDOWS.isCurrentOs()) {
            return;
        }
        try (Stream<Path> paths = Files.walk(tree)) {
            for (Path path : paths.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                        .as("%s", path)
                        .isEqualTo(Files.isDirectory(path) ? "rwx------" : "rw-------");
            }
        }
    }
}
