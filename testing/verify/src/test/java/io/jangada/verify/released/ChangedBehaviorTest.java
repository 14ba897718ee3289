package io.jangada.verify.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that users can read about each released test that this release may fail. */
@Tag("slow")
final class ChangedBehaviorTest {
    @ParameterizedTest
    @ValueSource(strings = {"CHANGELOG.md", "docs/upgrading.md"})
    void eachEntryIsALineUnderActionNeeded(String name) {
        List<String> changes = SourceTree.read(
                        SourceTree.files("changed-behavior.txt").get(0))
                .lines()
                .filter(line -> line.matches("[^# ].*"))
                .toList();
        String[] parts = SourceTree.read(SourceTree.root().resolve(name)).split("(?m)^#+ Action needed.*");
        assertThat(parts).hasSizeGreaterThan(1);
        String section = parts[1].split("(?m)^#")[0];
        assertThat(changes).allSatisfy(change -> assertThat(section).containsIgnoringWhitespaces(change));
    }
}
