package io.jangada.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TimeTextTest {
    private static final Instant NOW = Instant.parse("2026-12-01T12:00:00Z");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-12-01T09:30:00Z            | 2026-12-01T09:30:00Z
            2026-12-01t09:30:00.25z         | 2026-12-01T09:30:00.250Z
            2026-12-01T09:30:00-02:00       | 2026-12-01T11:30:00Z
            2026-12-01 09:30:00 +0100       | 2026-12-01T08:30:00Z
            2026-07-01 09:30 Europe/Berlin  | 2026-07-01T07:30:00Z
            2026-12-01\u00a009:30 utc       | 2026-12-01T09:30:00Z
            9:30 UTC+1                      | 2026-12-01T08:30:00Z
            15m ago                         | 2026-12-01T11:45:00Z
            1 hour 30 minutes ago           | 2026-12-01T10:30:00Z
            2d12h ago                       | 2026-11-29T00:00:00Z
            now                             | 2026-12-01T12:00:00Z
            """)
    void readsTimesAsPeopleTypeThem(String text, Instant time) {
        assertThat(TimeText.parse(text, NOW)).isEqualTo(time);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-12-01 09:30                | no time zone
            2026-12-01 09:30 CST            | ambiguous
            2026-12-01 09:30 Europe/Berlinn | unknown
            2026-10-25 02:30 Europe/Berlin  | exists twice
            2026-03-29 02:30 Europe/Berlin  | does not exist
            2026-02-30 09:30 UTC            | no such date
            01/12/2026 09:30 UTC            | not a time
            2026-12-01                      | not a time
            15m                             | not a time
            15 ago                          | no age
            1 month ago                     | no age
            1M ago                          | no age
            1 5m ago                        | no age
            -5m ago                         | no age
            13:00 UTC                       | in the future
            """)
    void refusesAmbiguousAndInvalidTimes(String text, String reason) {
        assertThatThrownBy(() -> TimeText.parse(text, NOW)).hasMessageContaining(reason);
    }
}
