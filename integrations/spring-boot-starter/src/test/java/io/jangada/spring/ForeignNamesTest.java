package io.jangada.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The starter warns of each name that is neither its own nor foreign. */
class ForeignNamesTest {
    private static List<String> find(String regex, String page) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(Path.of("../../docs", page)))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void allSettingsOfTheServerAreForeignUnlessTheStarterHasThemToo() throws IOException {
        assertThat(find("(?m)(?:^\\| |(?<=\\G), )`([a-z-]+)`", "server/configuration.md"))
                .hasSizeGreaterThan(70)
                .map(key -> "JANGADA_" + key.toUpperCase(Locale.ROOT).replace('-', '_'))
                .filteredOn(name -> !PropertyNames.isForeign(name, "http://127.0.0.1:2379"))
                .containsExactly("JANGADA_REQUEST_TIMEOUT", "JANGADA_INSECURE", "JANGADA_DISK_RESERVE");
    }

    @Test
    void theVariablesOfTheCommandLineAreForeign() throws IOException {
        for (String page : List.of("server/command-line.md", "server/installation.md", "library/administration.md")) {
            assertThat(find("(JANGADA_\\w+)", page))
                    .isNotEmpty()
                    .allMatch(name -> PropertyNames.isForeign(name, "") || name.equals("JANGADA_INSECURE"));
        }
    }

    @Test
    void aSystemPropertyIsForeignOnlyInItsOwnSpelling() {
        assertThat(List.of("jangada.skipEntries", "jangada.skip-entries", "JANGADA_SKIPENTRIES", "JANGADA_PORT"))
                .filteredOn(name -> PropertyNames.isForeign(name, "7000"))
                .containsExactly("jangada.skipEntries");
    }
}
