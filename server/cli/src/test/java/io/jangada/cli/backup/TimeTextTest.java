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
            1 week ago                      | 2026-11-24T12:00:00Z
            2 weeks 1 day 2h ago            | 2026-11-16T10:00:00Z
            an hour ago                     | 2026-12-01T11:00:00Z
            yesterday 09:30 UTC             | 2026-11-30T09:30:00Z
            Yesterday at 9:30pm +13:00      | 2026-12-01T08:30:00Z
            today 12:05 AM UTC              | 2026-12-01T00:05:00Z
            1:00 America/New_York           | 2026-12-01T06:00:00Z
            Tue Dec  1 09:30:00 UTC 2026    | 2026-12-01T09:30:00Z
            Mon Nov 30 09:30:00 PM -03 2026 | 2026-12-01T00:30:00Z
            Tue 01 Dec 2026 12:30:00 PM CET | 2026-12-01T11:30:00Z
            Wed  1 Jul 09:30:00 CEST 2026   | 2026-07-01T07:30:00Z
            Tue, 01 Dec 2026 09:30:00 +0530 | 2026-12-01T04:00:00Z
            Tue Dec 1 09:30:00 2026 +0100   | 2026-12-01T08:30:00Z
            @1796117400                     | 2026-12-01T09:30:00Z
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
            yesterday 09:30                 | no time zone
            yesterday                       | not a time
            yesterday 13:30 AM UTC          | no such date
            2026-07-01 09:30 CET            | ambiguous
            Tue Dec  1 01:30:00 CST 2026    | ambiguous
            Tue Dec  1 01:30:00 IST 2026    | ambiguous
            Tue Dec  1 01:30:00 2026        | no time zone
            Tue Dec  1 01:30:00 UTC         | no such date
            Mon Dec  1 01:30:00 UTC 2026    | no such date
            1w-5m ago                       | no age
            13:00 UTC                       | in the future
            """)
    void refusesAmbiguousAndInvalidTimes(String text, String reason) {
        assertThatThrownBy(() -> TimeText.parse(text, NOW)).hasMessageContaining(reason);
    }
}
