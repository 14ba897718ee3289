package io.jangada.kv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.DamagedStateException;
import io.jangada.api.StateFile;
import io.jangada.folders.LiveFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    /** Two memory tables that wait for a slow disk stop the writes. */
    @Test
    @Timeout(120)
    void aCaptureWaitsForTheEndOfAWriteStop(@TempDir Path folder) throws Exception {
        RocksEngine.preload();
        StoreFolder home = StoreFolder.open(folder);
        try (RocksDatabase database = RocksDatabase.open(home, home.database(1), new DiskWait(home.database(1)))) {
            database.db().pauseBackgroundWork();
            CompletableFuture<Void> captured;
            try {
                for (byte value = 1; value <= 2; value++) {
                    database.write(put(value));
                    database.flushAndRun(() -> {}).join();
                }
                assertThat(database.property("rocksdb.is-write-stopped")).isOne();

                captured = CompletableFuture.runAsync(
                        () -> database.flushAndRun(() -> {}).join());

                assertThatThrownBy(() -> captured.get(500, TimeUnit.MILLISECONDS))
                        .isInstanceOf(TimeoutException.class);
            } finally {
                database.db().continueBackgroundWork();
            }
            captured.join();
        }
    }

    /** The checksums of a snapshot would make the damaged file look intact. */
    @Test
    @Timeout(120)
    void aDamagedValueIsNotCaptured(@TempDir Path folder) throws IOException {
        try (Engine engine = RocksEngine.open(folder)) {
            engine.write(put((byte) 1));
            engine.flush();
            try (Stream<Path> files = LiveFolder.walk(folder)) {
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

    private static Path find(Path folder, String part) throws IOException {
        try (Stream<Path> files = LiveFolder.walk(folder)) {
            return files.filter(file -> String.valueOf(file.getFileName()).contains(part))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** @param at counts from the end if it is negative */
    private static byte[] flipped(Path file, int at) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[Math.floorMod(at, content.length)] ^= 1;
        return content;
    }

    /** A hard link can be from a copy of the folder, so it does not prove that a snapshot has checksums of the file. */
    @ParameterizedTest
    @CsvSource({
        ".sst,5,true",
        ".blob,-35,true",
        ".blob,4,false",
        ".blob,13,false",
        ".blob,20,false",
        "MANIFEST,-5,false"
    })
    @Timeout(120)
    void noKindOfDamagedFileIsCaptured(String kind, int at, boolean linked, @TempDir Path folder) throws IOException {
        try (Engine engine = RocksEngine.open(folder.resolve("store"))) {
            engine.write(put((byte) 1));
            engine.flush();
            Path file = find(folder, kind);
            Files.write(linked ? Files.createLink(folder.resolve("copy"), file) : file, flipped(file, at));
            try (Engine.Capture capture = engine.capture().orElseThrow()) {
                assertThatThrownBy(capture::files).isInstanceOf(DamagedStateException.class);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({".sst,5", ".blob,-35"})
    @Timeout(120)
    void aDamagedFileIsNotRestored(String kind, int at, @TempDir Path folder) throws IOException {
        try (Engine source = RocksEngine.open(folder.resolve("from"));
                Engine target = RocksEngine.open(folder.resolve("to"))) {
            source.write(put((byte) 1));
            try (Engine.Capture capture = source.capture().orElseThrow()) {
                List<StateFile> files = capture.files();
                Path file = find(folder.resolve("from"), kind);
                Files.write(file, flipped(file, at));
                assertThatThrownBy(() -> target.replaceBy(files, fresh -> {}).close())
                        .hasMessageContaining("is damaged");
            }
        }
    }
}
