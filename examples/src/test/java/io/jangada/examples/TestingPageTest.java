package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the tests on the page docs/library/state-machines.md are part of {@link ReplicatedMapTest}. */
final class TestingPageTest {
    private static final Pattern CODE = Pattern.compile("```java\\n(.*?)```", Pattern.DOTALL);
    private static final Pattern INDENTATION = Pattern.compile("(?m)^ +");

    @Test
    void theCodeOnThePageIsTested() throws IOException {
        String tests = Files.readString(Path.of("src/test/java/io/jangada/examples/ReplicatedMapTest.java"));
        String page = Files.readString(Path.of("../docs/library/state-machines.md"));
        List<String> blocks = CODE.matcher(page.substring(page.indexOf("## Testing")))
                .results()
                .map((MatchResult block) -> block.group(1))
                .toList();
        assertThat(blocks)
                .hasSize(2)
                .allSatisfy(block -> assertThat(withoutIndentation(tests)).contains(withoutIndentation(block)));
    }

    private static String withoutIndentation(String code) {
        return INDENTATION.matcher(code).replaceAll("");
    }
}
