package io.jangada.testkit.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A steady group on a host has no timers. It must still detect each failure as quickly as release 0.6.0. */
class FailureDetectionTest {
    /** The worst times of release 0.6.0, with one column for each load. */
    private static final Path RELEASED = Path.of("src/test/resources/detection-millis-0.6.0.txt");

    private static final Map<String, List<Long>> WORST_MILLIS = readWorstMillis();

    @Test
    void firstSeeds() {
        long count = Seeds.count(2) * (long) DetectionRun.COMBINATIONS;
        requireQuickDetection(Long.getLong("sim.from", 1), Long.getLong("sim.count", count));
    }

    @Test
    @Tag("long")
    void freshSeeds() {
        long fresh = ThreadLocalRandom.current().nextLong(1_000_000, 1_000_000_000_000L);
        requireQuickDetection(Long.getLong("sim.from", fresh), Long.getLong("sim.count", Seeds.count(10_000)));
    }

    @Test
    void theSameSeedGivesTheSameTimes() {
        assertThat(new DetectionRun(1).millis).isNotEmpty().isEqualTo(new DetectionRun(1).millis);
    }

    private static void requireQuickDetection(long first, long count) {
        assertThat(LongStream.range(first, first + count)
                        .mapToObj(FailureDetectionTest::failureOf)
                        .filter(failure -> !failure.isEmpty()))
                .as("replay with -Dtest=FailureDetectionTest#firstSeeds -Dsim.from=SEED -Dsim.count=1")
                .isEmpty();
    }

    /** Returns the late signs of a seed, beginning with the name of this checker; empty if there are none. */
    static String failureOf(long seed) {
        DetectionRun run = new DetectionRun(seed);
        String late = run.millis.entrySet().stream()
                .filter(sign -> sign.getValue() > limitMillis(run, sign.getKey()))
                .map(sign -> run.rowOf(sign.getKey())
                        + (sign.getValue() == DetectionRun.NEVER ? " never" : " after " + sign.getValue() + " ms")
                        + ", limit " + limitMillis(run, sign.getKey()) + " ms")
                .collect(Collectors.joining("; "));
        return late.isEmpty() ? "" : "DetectionTime: seed " + seed + ", " + run.load + ": " + late;
    }

    private static long limitMillis(DetectionRun run, String sign) {
        List<Long> worst = requireNonNull(WORST_MILLIS.get(run.rowOf(sign)), run.rowOf(sign));
        return worst.get(run.column()) + toleranceMillis(run.failure, sign);
    }

    /** A sample misses the worst phases of periodic checks, the longest election timeouts and the split votes. */
    private static long toleranceMillis(DetectionRun.Failure failure, String sign) {
        return switch (sign) {
            case "new leader" -> 2_000;
            case "election starts", "victim has no leader" -> 300;
            default -> failure == DetectionRun.Failure.HANGING_APPLY ? 500 : 100;
        };
    }

    private static Map<String, List<Long>> readWorstMillis() {
        Map<String, List<Long>> rows = new HashMap<>();
        try {
            for (String line : Files.readAllLines(RELEASED)) {
                List<String> cells = List.of(line.split(" *\\| *", -1));
                rows.put(cells.get(0), cells.stream().skip(1).map(Long::valueOf).toList());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return rows;
    }
}
