package io.jangada.bench.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.RuntimeWork;
import io.jangada.bench.measure.Step;
import io.jangada.bench.measure.Step.Section;
import io.jangada.bench.measure.Trial;
import io.jangada.bench.report.Chart;
import io.jangada.bench.report.Chart.Point;
import io.jangada.bench.report.Table;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ComparisonTest {
    private static final Step CLOSED = new Step(Section.CLOSED_LOOP, 64, 256);
    private static final Step OPEN = new Step(Section.OPEN_LOOP, 50);

    @Test
    void ratesAreMediansAndRatiosReferToTheFirstSystem() {
        Comparison comparison = new Comparison();
        for (int perSecond : List.of(1_000, 9_000, 2_000)) {
            comparison.add("first", trial(CLOSED, perSecond));
        }
        comparison.add("second", trial(CLOSED, 500));

        Table table = comparison.tables().get(0);

        assertThat(table.columns().subList(0, 5))
                .containsExactly("in progress", "bytes", "system", "per second", "times slower");
        assertThat(table.rows()).hasSize(2);
        assertThat(table.rows().get(0)).startsWith(64, 256, "first", 2_000.0, 1.0);
        assertThat(table.rows().get(1)).startsWith(64, 256, "second", 500.0, 4.0);
    }

    @Test
    void costsReferToTheNumberOfCommands() {
        Comparison comparison = new Comparison();
        comparison.add("system", trial(CLOSED, 1_000));

        // 2 seconds and 5 MB for 50,000 commands.
        assertThat(comparison.tables().get(0).rows().get(0)).endsWith(4.0, 100.0, 7.0);
    }

    @Test
    void serversShowTheCpuTimeOfTheClient() {
        Comparison comparison = new Comparison();
        comparison.add("system", trial(new Step(Section.SERVERS, "first minute", "put", 1), 1_000));

        assertThat(comparison.tables().get(0).rows().get(0)).endsWith(4.0, 2.0, 100.0);
    }

    @Test
    void limitsCountTheBytesOfAllThreeNodes() {
        Comparison comparison = new Comparison();
        comparison.add("jangada", trial(LibraryRun.SINGLE, 1));
        comparison.add("jangada", trial(LibraryRun.BULK, 500));
        comparison.addLimits(List.of(new MachineLimits(true, 4, 1, 3 * 4_096 * 1_000)));

        assertThat(comparison.tables().get(1).rows().get(0)).endsWith(2.0, 50.0);
    }

    @Test
    void chartsShowTheLatencyAtEachRate() {
        Comparison comparison = new Comparison();
        comparison.add("system", trial(OPEN, 1_000));

        assertThat(comparison.charts())
                .extracting(Chart::curves)
                .extracting(curves -> curves.get(0).points())
                .containsExactly(List.of(new Point(50, 10)), List.of(new Point(50, 20)));
    }

    @Test
    void reportWithoutSuccessfulTrialsHasNoResults() {
        Comparison comparison = new Comparison();

        assertThat(comparison.charts()).isEmpty();
        assertThat(comparison.tables())
                .allSatisfy(table -> assertThat(table.rows()).isEmpty());
    }

    private static Trial trial(Step step, double perSecond) {
        Load.Result result = new Load.Result(perSecond, 10, 20, 30, 40, 50_000);
        Measured measured =
                new Measured(result, Duration.ofSeconds(2), Duration.ofSeconds(1), new RuntimeWork(5_000_000, 7L));
        return new Trial("defaults", Map.of(step, measured), null, 1, 1, 1, 1);
    }
}
