package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the code on the page docs/library/testing.md is part of {@link ReplicatedMapTest}, which runs it. */
final class TestingPageTest {
    private static final Pattern CODE = Pattern.compile("```java\\n(.*?)```", Pattern.DOTALL);
    private static final Pattern INDENTATION = Pattern.compile("(?m)^ +");

    @Test
    void theCodeOnThePageIsTested() throws IOException {
        String tests = Files.readString(Path.of("src/test/java/io/jangada/examples/ReplicatedMapTest.java"));
        List<String> blocks = CODE.matcher(Files.readString(Path.of("../docs/library/testing.md")))
                .results()
                .map((MatchResult block) -> block.group(1))
                .toList();
        assertThat(blocks)
                .hasSize(4)
                .allSatisfy(block -> assertThat(withoutIndentation(tests)).contains(withoutIndentation(block)));
    }

    private static String withoutIndentation(String code) {
        return INDENTATION.matcher(code).replaceAll("");
    }
}
