package io.jangada.rocksdb;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.jangada.api.GroupId;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TableProperties;

final class RocksStoreTest {
    /** Exits with 3 if the file is locked. Locks the whole file, as released versions do. */
    public static void main(String[] args) throws IOException {
        System.exit(FileChannel.open(Path.of(args[0]), StandardOpenOption.WRITE).tryLock() == null ? 3 : 0);
    }

    private static int lockInOtherProcess(Path folder) throws Exception {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        RocksStoreTest.class.getName(),
                        folder.resolve("STORE-LOCK").toString())
                .start()
                .waitFor();
    }

    @ParameterizedTest
    @ValueSource(strings = {"same path", "symbolic link", "hard link", "class loader"})
    @Tag("process")
    void aRejectedOpenKeepsTheLock(String way, @TempDir Path parent) throws Exception {
        assumeFalse(OS.WINDOWS.isCurrentOs() && way.equals("symbolic link"), "needs a privilege");
        Path folder = parent.resolve("store");
        RocksStore first = RocksStore.open(folder);
        Path second = way.endsWith("link") ? parent.resolve("link") : folder;
        try (first;
                URLClassLoader loader = copyOfClassPath()) {
            if (way.equals("symbolic link")) {
                Files.createSymbolicLink(second, folder);
            } else if (way.equals("hard link")) {
                Files.createLink(Files.createDirectory(second).resolve("STORE-LOCK"), folder.resolve("STORE-LOCK"));
            }
            Class<?> type =
                    way.equals("class loader") ? loader.loadClass(RocksStore.class.getName()) : RocksStore.class;
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> type.getMethod("open", Path.class).invoke(null, second))
                        .cause()
                        .hasMessageContaining("it is in use");
            }
            assertThat(lockInOtherProcess(folder)).isEqualTo(3);
        }
        RocksStore.open(second).close();
        assertThat(lockInOtherProcess(folder)).isZero();
    }

    private static URLClassLoader copyOfClassPath() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** RocksDB finds an index uniform if its keys are evenly spaced. */
    @Test
    void theLastReleaseCanReadTheTables(@TempDir Path folder) throws IOException, RocksDBException {
        try (RocksStore store = RocksStore.open(folder)) {
            RocksStateMachine<String> machine = store.open(GroupId.FIRST, (command, data) -> {
                for (int key = 0; key < 20_000; key++) {
                    data.put(ByteBuffer.allocate(Integer.BYTES).putInt(key).array(), command);
                }
                return "";
            });
            machine.apply(1, 1, new byte[100]);
            machine.commit(1, 1, Map.of(), Set.of());
        }
        try (RocksDB db = RocksDB.openReadOnly(folder.resolve("1/0").toString())) {
            assertThat(db.getPropertiesOfAllTables().values())
                    .extracting(TableProperties::getFormatVersion)
                    .containsOnly(6L);
            assertThat(db.getProperty("rocksdb.aggregated-table-properties")).contains("# uniform blocks=0;");
        }
    }

    /** The jar of RocksDB 10.10.1 had a Windows library of another version. */
    @Test
    void theLibraryOfEachPlatformHasTheFunctionsOfLinux() throws IOException {
        Set<String> needed = functions("linux64.so");
        assertThat(needed).hasSizeGreaterThan(100);
        for (String platform : List.of("linux-aarch64.so", "linux64-musl.so", "osx-arm64.jnilib", "win64.dll")) {
            Set<String> found = functions(platform);
            assertThat(needed.stream().filter(name -> !found.contains(name)))
                    .as(platform)
                    .isEmpty();
        }
    }

    private static Set<String> functions(String platform) throws IOException {
        try (InputStream in = requireNonNull(RocksDB.class.getResourceAsStream("/librocksdbjni-" + platform))) {
            return Pattern.compile("Java_org_rocksdb_\\w+Jni\\b")
                    .matcher(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1))
                    .results()
                    .map(MatchResult::group)
                    .collect(Collectors.toSet());
        }
    }
}
