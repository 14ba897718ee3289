package io.jangada.verify.stored;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the data that the releases have stored. If this test fails, repair the product, and keep the fixture. */
@Timeout(300)
@Tag("process")
final class StoredDataTest {
    static List<String> fixtures() throws IOException {
        try (Stream<Path> files = Files.list(FixtureZip.FOLDER)) {
            return files.map(file -> file.getFileName().toString().replace(".zip", ""))
                    .filter(name -> name.matches(System.getProperty("fixtures", ".*")))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void aFixtureOpensWholeAndKeepsNewData(String name, @TempDir Path folder) throws Exception {
        Fixture fixture = new Fixture(name, folder, "");
        FixtureZip.unpack(fixture);
        // A running leader lowers the record of a lease that has ended. The next test reads it without a server.
        List<String> stored = Files.readAllLines(fixture.content()).stream()
                .filter(line -> !line.contains(" longest lease "))
                .toList();
        List<String> extended;
        try (Program program = fixture.open()) {
            assertThat(program.content()).isNotEmpty().isEqualTo(stored);
            program.add("added");
            extended = program.content();
        }
        assertThat(extended).containsSubsequence(stored).anyMatch(line -> line.contains("added"));
        try (Program program = fixture.open()) {
            assertThat(program.content()).isEqualTo(extended);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server-leases-users-owners-renewed-restored-backup-0e1b1f9b",
                "server-leases-renewed-etcd-backup-0e1b1f9b"
            })
    void aBackupKeepsItsLongestLease(String name, @TempDir Path folder) throws IOException {
        Fixture fixture = new Fixture(name, folder, "");
        FixtureZip.unpack(fixture);
        long seconds = EtcdData.restoreStateOf(fixture.backup(), folder).leaseSeconds();
        assertThat(Files.readAllLines(fixture.content())).contains("n1 longest lease " + seconds);
    }
}
