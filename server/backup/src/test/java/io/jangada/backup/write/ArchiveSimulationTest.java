package io.jangada.backup.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import io.jangada.backup.format.ArchiveKeys;
import io.jangada.seeds.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link ArchiveSimulation}. {@code -Darchive.from=SEED -Darchive.count=1} prints the trace of one seed. */
final class ArchiveSimulationTest {
    @TempDir
    Path folder = Path.of("");

    private ArchiveSimulation.Fixture fixture() throws IOException, GeneralSecurityException {
        List<ArchiveKeys> publicKeys = new ArrayList<>();
        List<ArchiveKeys> secretKeys = new ArrayList<>();
        List<Path> files = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
            files.add(Files.write(folder.resolve("key" + i), pair.getPrivate().getEncoded()));
            publicKeys.add(ArchiveKeys.ofPublic(List.of(pair.getPublic().toString())));
            secretKeys.add(ArchiveKeys.ofSecretFiles(List.of(files.get(i))));
        }
        return new ArchiveSimulation.Fixture(publicKeys, secretKeys, ArchiveKeys.ofSecretFiles(files), folder);
    }

    @Test
    void seeds() throws Exception {
        ArchiveSimulation.Fixture fixture = fixture();
        long from = Long.getLong("archive.from", 1);
        long count = Long.getLong("archive.count", Seeds.count(50));
        List<String> failures = new ArrayList<>();
        long exact = 0;
        long refused = 0;
        long alerts = 0;
        long forks = 0;
        long lostTimelines = 0;
        for (long seed = from; seed < from + count; seed++) {
            ArchiveSimulation simulation = new ArchiveSimulation(seed, fixture);
            try {
                simulation.run();
            } catch (AssertionError | RuntimeException e) {
                failures.add("seed " + seed + " " + simulation.troubles + ": " + e);
            }
            if (count == 1) {
                simulation.trace.forEach(System.out::println);
            }
            exact += simulation.checks.exact;
            refused += simulation.checks.refused;
            forks += simulation.checks.forkRefusals;
            lostTimelines += simulation.checks.lostTimelines;
            alerts += simulation.gapAlert ? 1 : 0;
        }
        failures.forEach(System.out::println);
        System.out.println(count + " seeds: " + exact + " exact and " + refused + " refused restores, " + alerts
                + " seeds with an alert for a gap, " + forks + " refused forks, " + lostTimelines + " lost timelines");
        assertThat(failures.size())
                .as("failed seeds, such as %s", failures.stream().findFirst())
                .isZero();
        if (count >= 50) {
            // An archive that always refuses or alerts would pass the checks too.
            assertThat(exact).isGreaterThan(10 * count);
            assertThat(alerts).isLessThan(3 * count / 4);
        }
        if (count >= 300) {
            assertThat(List.of(forks, lostTimelines)).doesNotContain(0L);
        }
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                46,
                421,
                451,
                5100076,
                5100863,
                5104659,
                5104711,
                5104770,
                5104861,
                7303028,
                7304304,
                9102651,
                1798888864293L,
                1798914496294L
            })
    void seedsThatHaveFoundFaults(long seed) throws Exception {
        ArchiveSimulation simulation = new ArchiveSimulation(seed, fixture());
        assertThatCode(simulation::run).doesNotThrowAnyException();
    }

    @Test
    void theSameSeedGivesTheSameRun() throws Exception {
        ArchiveSimulation.Fixture fixture = fixture();
        for (long seed = 1; seed <= Seeds.count(5); seed++) {
            ArchiveSimulation once = new ArchiveSimulation(seed, fixture);
            ArchiveSimulation again = new ArchiveSimulation(seed, fixture);
            once.run();
            again.run();
            assertThat(again.trace).isEqualTo(once.trace);
        }
    }
}
