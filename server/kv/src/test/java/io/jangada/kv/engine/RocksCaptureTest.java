package io.jangada.kv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the files of a snapshot while writes continue. */
class RocksCaptureTest {
    private static final byte[] KEY = {1};

    @Test
    @Timeout(120)
    void theFilesContainNoLaterBatch(@TempDir Path folder) throws IOException {
        try (Engine engine = RocksEngine.open(folder)) {
            engine.write(put((byte) 1));
            try (Engine.Capture capture = engine.capture().orElseThrow()) {
                engine.write(put((byte) 2));
                assertThat(capture.files()).anyMatch(file -> file.name().endsWith(BlobFile.SUFFIX));
                assertThat(capture.get(KEY)).containsOnly(1);
            }
        }
    }

    /** The checksums of a snapshot would make the damaged file look intact. */
    @Test
    @Timeout(120)
    void aDamagedValueIsNotCaptured(@TempDir Path folder) throws IOException {
        try (Engine engine = RocksEngine.open(folder)) {
            engine.write(put((byte) 1));
            engine.flush();
            try (Stream<Path> files = Files.walk(folder)) {
                Path values = files.filter(file -> file.toString().endsWith(BlobFile.SUFFIX))
                        .findFirst()
                        .orElseThrow();
                byte[] content = Files.readAllBytes(values);
                content[content.length - 35] ^= 1;
                Files.write(values, content);
            }
            try (Engine.Capture capture = engine.capture().orElseThrow()) {
                assertThatThrownBy(capture::files).hasMessageContaining("is damaged");
            }
        }
    }

    private static Batch put(byte value) {
        Batch batch = new Batch();
        byte[] large = new byte[2_000];
        Arrays.fill(large, value);
        batch.put(KEY, large);
        return batch;
    }
}
