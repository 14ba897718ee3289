package io.jangada.kv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class GlibcDetectionTest {

    /** Fails if a new version of RocksDB keeps the result elsewhere. */
    @Test
    void rocksDbAcceptsTheResult() {
        assumeTrue(Files.exists(Path.of("/etc/debian_version")) && System.getenv("ROCKSDB_MUSL_LIBC") == null);
        assertThat(GlibcDetection.report()).isTrue();
    }
}
