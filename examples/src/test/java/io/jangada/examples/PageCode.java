package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The code of a test that pages of the documentation show: all between {@code // [name} and {@code // name]}. */
final class PageCode {
    private static final Pattern MARKED = Pattern.compile("// \\[([a-z ]+)\\n(.*?)\\n *// \\1\\]", Pattern.DOTALL);

    private PageCode() {}

    /** Requires that these pages show each marked part of the test. */
    static void requireShown(String test, int parts, String... pages) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String page : pages) {
            text.append(Files.readString(Path.of("../docs/library", page)));
        }
        Matcher part = MARKED.matcher(Files.readString(Path.of("src/test/java/io/jangada/examples", test + ".java")));
        int found = 0;
        while (part.find()) {
            found++;
            // Code in a numbered list is indented.
            assertThat(text).containsIgnoringWhitespaces(part.group(2));
        }
        assertThat(found).isEqualTo(parts);
    }
}
