package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.StateFile;
import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.RocksEngine;
import io.jangada.kv.engine.Snapshot;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the conversion of a store that release 0.2.0 has written. It has leases, a user, an alarm, compactions and
 * periods, and a crash has left a part of a batch in it. The hashes are those that the same commit computes.
 */
class ConversionTest {
    private static final Path RELEASED = Path.of("src/test/resources/store-v4");
    private static final long INDEX = 200;

    private final Path folder;

    ConversionTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private Path copyOfReleased(String name) throws IOException {
        Path database = Files.createDirectories(folder.resolve(name).resolve("db-00000001"));
        for (StateFile file : releasedFiles()) {
            Files.copy(RELEASED.resolve(file.name()), database.resolve(file.name()));
        }
        return folder.resolve(name);
    }

    private static List<StateFile> releasedFiles() throws IOException {
        List<StateFile> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(RELEASED)) {
            for (Path file : files.filter(path -> path.toString().matches(".*(\\.sst|CURRENT|MANIFEST-\\d+)"))
                    .toList()) {
                all.add(StateFile.of(file.getFileName().toString(), Files.readAllBytes(file)));
            }
        }
        return all;
    }

    private static void assertReleasedState(KeyValueStore store) {
        assertThat(store.lastApplied()).isEqualTo(INDEX);
        assertThat(store.stateHash()).isEqualTo(7153574649187016472L);
        assertThat(store.hashes().ofKeys(0, bytes -> {}).hash()).isEqualTo(-4973590828931562733L);
        assertThat(store.auth().users()).containsOnlyKeys("ana");
    }

    @Test
    void aStartConvertsTheStoreOnce() throws IOException {
        Path place = copyOfReleased("store");
        for (int start = 0; start < 2; start++) {
            try (KeyValueStore store = KeyValueStore.onDisk(place)) {
                assertReleasedState(store);
            }
            assertThat(place.toFile().list()).containsExactly("db-00000002");
        }
    }

    @Test
    void theFilesOfASnapshotAreConverted() throws IOException {
        try (KeyValueStore store = KeyValueStore.onDisk(folder)) {
            store.restoreFiles(INDEX, 1, releasedFiles());
            assertReleasedState(store);
        }
        assertThat(folder.toFile().list()).containsExactly("db-00000003");
    }

    @Test
    void aDiskThatIsTooSmallChangesNothing() throws IOException {
        Path place = copyOfReleased("store");
        Engine real = RocksEngine.open(place);
        Engine small = changed(real, "usableBytes", arguments -> 5L << 20);
        assertThatThrownBy(() -> KeyValueStore.open(small))
                .hasMessageContaining("needs 33 MiB of free disk space, but the disk has only 5 MiB");
        assertUnconverted(place);
    }

    /** Stops the conversion at each of its writes. The writes before it are durable, as they can be after a crash. */
    @Test
    void aFailureAtAnyWriteLosesNothing() throws IOException {
        int writes = 0;
        while (failsAfter(writes)) {
            writes++;
        }
        assertThat(writes).isGreaterThan(2);
    }

    private boolean failsAfter(int writes) throws IOException {
        Path place = copyOfReleased("store-" + writes);
        Engine real = RocksEngine.open(place);
        Engine failing = changed(
                real,
                "replaceBy",
                arguments ->
                        real.replaceBy(fresh -> ((Engine.Filling) arguments[0]).into(failingAfter(writes, fresh))));
        try (KeyValueStore store = KeyValueStore.open(failing)) {
            assertReleasedState(store);
            return false;
        } catch (EngineException e) {
            assertThat(e).hasMessage("a crash");
        }
        assertUnconverted(place);
        try (KeyValueStore store = KeyValueStore.onDisk(place)) {
            assertReleasedState(store);
        }
        return true;
    }

    private static Engine failingAfter(int writes, Engine engine) {
        AtomicInteger left = new AtomicInteger(writes);
        return changed(changed(engine, "maxBatchBytes", arguments -> 1_000L), "write", arguments -> {
            if (left.getAndDecrement() == 0) {
                throw new EngineException("a crash");
            }
            engine.write((Batch) arguments[0]);
            engine.flush();
            return null;
        });
    }

    private static void assertUnconverted(Path place) throws IOException {
        try (Engine engine = RocksEngine.open(place);
                Snapshot state = engine.snapshot()) {
            assertThat(state.get(new byte[] {0})).containsExactly('J', 'K', 'V', 0, 0, 0, 3, 4);
        }
    }

    private interface Replacement {
        @Nullable
        Object call(Object[] arguments) throws IOException;
    }

    /** Returns an engine in which one method is replaced. */
    private static Engine changed(Engine engine, String name, Replacement replacement) {
        return (Engine) Proxy.newProxyInstance(
                Engine.class.getClassLoader(), new Class<?>[] {Engine.class}, (self, method, arguments) -> {
                    try {
                        return method.getName().equals(name)
                                ? replacement.call(arguments)
                                : method.invoke(engine, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
