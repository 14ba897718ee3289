package io.jangada;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Opens folders that release 0.4.0 has filled from a backup of {@link Lines} with the line a. Each case has two voters,
 * as single nodes and as group 7 on hosts.
 *
 * <ul>
 *   <li>{@code used}: the group has added the line b. Node 1 has a snapshot after it.
 *   <li>{@code waiting}: each node has run alone.
 *   <li>{@code unstarted}: as {@code initialState} has filled them, before the start of a node.
 *   <li>{@code prepared}: from {@code NodeFolder.create}, so without an identity.
 * </ul>
 */
@Timeout(120)
class SeededFoldersTest {
    @RegisterExtension
    final RealRig rig = RealRig.local();

    @ParameterizedTest
    @CsvSource({
        "used,true,abc",
        "used,false,abc",
        "waiting,true,ac",
        "waiting,false,ac",
        "unstarted,true,ac",
        "unstarted,false,ac",
        "prepared,false,ac"
    })
    void theGroupContinues(String use, boolean withBackup, String expected) throws IOException {
        unpack(use, rig.path(""));
        for (String kind : List.of("node", "host")) {
            List<Lines> lines = List.of(new Lines(), new Lines());
            List<RaftNode<String>> nodes = new ArrayList<>();
            for (int id = 1; id <= 2; id++) {
                Jangada<String> builder =
                        rig.withPeers(builder(kind, id, rig.path(kind + "-" + use + id), lines.get(id - 1)), id, 2);
                nodes.add(rig.start(withBackup ? builder.initialState(rig.path("backup")) : builder));
            }
            nodes.get(0).readBarrier().join();
            nodes.get(0).propose("c".getBytes(UTF_8)).join();
            for (int i = 0; i < 2; i++) {
                assertThat(String.join("", nodes.get(i).read(lines.get(i)::all).join()))
                        .as(kind)
                        .isEqualTo(expected);
            }
            rig.stopAll();
        }
    }

    private Jangada<String> builder(String kind, int id, Path data, Lines lines) throws IOException {
        if (kind.equals("node")) {
            return rig.node(id, lines).directory(data);
        }
        RaftHost host =
                rig.start(rig.host(id).directory(data).segmentBytes(32 << 10).spreadLeaders(false));
        return RealRig.group(host, new GroupId(7), lines);
    }

    private static void unpack(String use, Path folder) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(
                requireNonNull(SeededFoldersTest.class.getResourceAsStream("/seeded-6c9ab7ff.zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.getName().contains(use) || entry.getName().equals("backup")) {
                    Path file = folder.resolve(entry.getName());
                    Files.createDirectories(requireNonNull(file.getParent()));
                    Files.copy(zip, file);
                }
            }
        }
    }
}
