package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.Mount;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts servers with data folders that they cannot use. The server must print one line with the folder and a solution,
 * and exit with code 5.
 */
@Tag("process")
final class FolderRefusalTest {
    private static final int CANNOT_START = 5;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static Path used = Path.of("");

    private final Path folder;
    private final Path data;

    FolderRefusalTest(@TempDir Path folder) {
        this.folder = folder;
        this.data = folder.resolve("n1");
    }

    @BeforeAll
    static void createUsedFolder(@TempDir Path shared) {
        used = shared.resolve("n1");
        RealCluster.start(1, shared).close();
    }

    @BeforeEach
    void copyUsedFolder() throws IOException {
        try (Stream<Path> files = Files.walk(used)) {
            for (Path file : files.toList()) {
                Files.copy(file, data.resolve(used.relativize(file).toString()));
            }
        }
    }

    private String refusal(String name) {
        return refusal(serverCommand(name));
    }

    private List<String> serverCommand(String name) {
        return ServerCommand.jangada(
                "server",
                "--name",
                name,
                "--data-dir",
                data.toString(),
                "--initial-cluster-token",
                "verify",
                "--listen-client-urls",
                "http://127.0.0.1:0",
                "--listen-peer-urls",
                "http://127.0.0.1:0");
    }

    /** Runs the command and returns the last line of its output, which must be the error message. */
    private String refusal(List<String> command) {
        ChildProcess.Finished finished = ChildProcess.run(command, folder, "", LIMIT);
        assertThat(finished.exitCode()).as(finished.output()).isEqualTo(CANNOT_START);
        assertThat(finished.output()).doesNotContain("\tat ").doesNotContain("Exception in");
        List<String> lines = finished.output().lines().toList();
        String last = lines.get(lines.size() - 1);
        assertThat(last).startsWith("jangada: ");
        System.out.println("FolderRefusalTest: " + last);
        return last;
    }

    @Test
    void aReadOnlyFolder() {
        try (Mount mount = Mount.readOnly(data)) {
            assertThat(refusal("n1"))
                    .contains(mount.folder().toString(), "--data-dir", "Read-only file system", "Mount it for writing");
        }
    }

    @Test
    void aReadOnlyLog() {
        try (Mount mount = Mount.readOnly(data.resolve("raft"))) {
            assertThat(refusal("n1"))
                    .contains(mount.folder().toString(), "Read-only file system", "Mount it for writing");
        }
    }

    /** Java can load the RocksDB library from none of its folders. */
    @Test
    void aFolderOnANoexecDisk() {
        try (Mount mount = Mount.withoutPrograms(data)) {
            List<String> command = new ArrayList<>(serverCommand("n1"));
            command.add(1, "-Djava.io.tmpdir=" + mount.folder());
            command.add(1, "-Duser.home=" + mount.folder());
            assertThat(refusal(command))
                    .contains(data.resolve("kv").toString(), "not mounted noexec", "ROCKSDB_SHAREDLIB_DIR");
        }
    }

    @Test
    void aLogOfANewerVersion() throws IOException {
        Path identity = data.resolve("raft").resolve("IDENTITY");
        byte[] bytes = Files.readAllBytes(identity);
        ByteBuffer file = ByteBuffer.wrap(bytes);
        // The file has two copies. Each has 36 bytes, followed by their checksum (docs/internals/formats/log.md).
        for (int copy : new int[] {0, 4096}) {
            file.putInt(copy + 8, 99);
            CRC32C checksum = new CRC32C();
            checksum.update(bytes, copy, 36);
            file.putInt(copy + 36, (int) checksum.getValue());
        }
        Files.write(identity, bytes);
        assertThat(refusal("n1"))
                .contains(
                        data.resolve("raft").toString(),
                        "version 99",
                        "newer release",
                        "give this node another folder");
    }

    @Test
    void aFolderOfANewerVersion() throws IOException {
        Path member = data.resolve("MEMBER");
        String text = Files.readString(member);
        // Removes the checksum, because a wrong one would mean that the file is damaged.
        Files.writeString(member, text.replaceFirst("format=\\d+", "format=99").replaceFirst("crc32c=.*\\n", ""));
        assertThat(refusal("n1")).contains(member.toString(), "format '99'");
    }

    @Test
    void aFolderWithOtherFiles() throws IOException {
        Path raft = data.resolve("raft");
        try (var files = Files.list(raft)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.writeString(raft.resolve("thesis.tex"), "precious");
        assertThat(refusal("n1")).contains(raft.toString(), "thesis.tex", "Name another folder");
        assertThat(raft.resolve("thesis.tex")).hasContent("precious");
    }
}
