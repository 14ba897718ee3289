package io.jangada.verify.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that users can read about each released test that this release may fail. */
@Tag("slow")
final class ChangedBehaviorTest {
    @Test
    void eachEntryIsALineUnderActionNeeded() {
        List<String> changes = SourceTree.read(
                        SourceTree.files("changed-behavior.txt").get(0))
                .lines()
                .filter(line -> line.matches("[^# ].*"))
                .toList();
        String[] parts =
                SourceTree.read(SourceTree.root().resolve("CHANGELOG.md")).split("(?m)^#+ Action needed.*");
        assertThat(parts).hasSizeGreaterThan(1);
        String section = parts[1].split("(?m)^#")[0];
        assertThat(changes).allSatisfy(change -> assertThat(section).containsIgnoringWhitespaces(change));
    }
}
