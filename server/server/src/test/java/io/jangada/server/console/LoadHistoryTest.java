package io.jangada.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.jangada.server.measure.DurationCounts;
import io.jangada.server.observe.ServerActivity.Totals;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoadHistoryTest {
    private static DurationCounts upToTwoMillis(long count) {
        return new DurationCounts(List.of(2_000_000L), List.of(count, 0L), 0);
    }

    @Test
    void keepsTheRatesAndLatenciesOfOneHour() {
        LoadHistory history = new LoadHistory();
        for (long i = 0; i <= 1000; i++) {
            Totals totals = new Totals(upToTwoMillis(7), upToTwoMillis(50 * i), i, upToTwoMillis(i));
            history.record(totals, i, i, i * LoadHistory.INTERVAL.toNanos());
        }
        JsonObject series = history.json();
        assertThat(series.getAsJsonArray("time")).hasSize(720);
        assertThat(series.getAsJsonArray("store").get(0).getAsLong()).isEqualTo(281);
        assertThat(series.getAsJsonArray("writes")).allMatch(rate -> rate.getAsDouble() == 10);
        assertThat(series.getAsJsonArray("failed")).allMatch(rate -> rate.getAsDouble() == 0.2);
        assertThat(series.getAsJsonArray("write50")).allMatch(millis -> millis.getAsDouble() == 1);
        assertThat(series.getAsJsonArray("read99")).allMatch(millis -> millis.isJsonNull());
    }
}
