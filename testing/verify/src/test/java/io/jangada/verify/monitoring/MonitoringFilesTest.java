package io.jangada.verify.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the manual and the alert rules fit together. */
class MonitoringFilesTest {

    @Test
    void eachAlertHasItsRemedyInTheManual() {
        String rules = SourceTree.read(Prometheus.RULES);
        List<String> alerts = all("alert: (\\w+)", rules);
        String page = SourceTree.read(SourceTree.root().resolve("docs/server/monitoring.md"));
        assertThat(all("(?m)^### (Jangada.+)", page)).isNotEmpty().isEqualTo(alerts);
        assertThat(all("remedy: docs/server/monitoring.md#(\\w+)", rules))
                .isEqualTo(alerts.stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .toList());
    }

    /** Returns the first group of each match. */
    static List<String> all(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
