package io.jangada.backup.write;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The base of tests with clusters that share one archive. */
@Timeout(300)
abstract class WithRigs {
    @TempDir
    Path folder = Path.of("");

    private final List<ArchiveRig> rigs = new ArrayList<>();

    final ArchiveRig rig() throws IOException {
        ArchiveRig rig =
                new ArchiveRig(Files.createDirectory(folder.resolve("rig" + rigs.size())), folder.resolve("archive"));
        rigs.add(rig);
        return rig;
    }

    @AfterEach
    final void close() {
        rigs.forEach(ArchiveRig::close);
        ArchiveRig.awaitEndOfWriters();
    }
}
