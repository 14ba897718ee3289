package io.jangada.verify.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Comments, messages, pages and scenarios use plain English. This test finds phrases that made earlier texts hard to
 * read: figurative or old-fashioned words, sentences without a subject, and references that a reader cannot follow.
 */
final class PlainEnglishTest {
    private static final List<String> PHRASES = List.of(
            "for ever",
            "nobody",
            "somebody",
            "anybody",
            "whoever",
            "anew",
            "afresh",
            "any more",
            "besides",
            "by itself",
            "by themselves",
            "so much",
            "of its own accord",
            "that of before",
            "given up",
            "in vain",
            "of no use",
            "islands?",
            "trap \\d+",
            "lab facts",
            // A follower may lag behind; an entry comes after another one.
            "(?<!lag )(?<!lags )(?<!lagged )(?<!lagging )(?<!far )(?<!fall )(?<!falls )(?<!fallen )(?<!fell )"
                    + "(?<!falling )behind");
    private static final Pattern BANNED =
            Pattern.compile("\\b(?:" + String.join("|", PHRASES) + ")\\b", Pattern.CASE_INSENSITIVE);
    /** A Javadoc defines a thing or states an effect; it does not begin with a question word as a noun. */
    private static final Pattern WRONG_BEGINNING =
            Pattern.compile("^/\\*\\*[\\s*]*(?:What|Whatever|Whoever|Whether)\\b");

    private static final Pattern COMMENT_OR_TEXT = Pattern.compile(
            "/\\*(?s:.*?)\\*/|//[^\\n]*|\"\"\"(?s:.*?)\"\"\"|\"(?:\\\\.|[^\"\\\\\\n])*+\"|'(?:\\\\.|[^'\\\\])+'");
    private static final Pattern CODE = Pattern.compile("(?ms)^```.*?^```|`[^`\\n]*`");
    private static final Pattern LINE_BREAK = Pattern.compile("\\s*\\n\\s*(?:\\*|//|#)?\\s*");

    @Test
    void codeHasNoBannedPhrases() {
        List<String> found = new ArrayList<>();
        for (Path file : SourceTree.files(".java")) {
            if (!file.endsWith("PlainEnglishTest.java")) {
                COMMENT_OR_TEXT
                        .matcher(SourceTree.read(file))
                        .results()
                        .map(MatchResult::group)
                        .forEach(text -> collect(file, text, found));
            }
        }
        assertThat(found).isEmpty();
    }

    @Test
    void pagesHaveNoBannedPhrases() {
        List<String> found = new ArrayList<>();
        for (Path page : SourceTree.files(".md")) {
            collect(page, CODE.matcher(SourceTree.read(page)).replaceAll(""), found);
        }
        assertThat(found).isEmpty();
    }

    /** Checks the comments of the protocol scenarios and the events below each command. */
    @Test
    void scenariosHaveNoBannedPhrases() {
        List<String> found = new ArrayList<>();
        for (Path scenario : SourceTree.files(".txt")) {
            collect(scenario, SourceTree.read(scenario), found);
        }
        assertThat(found).isEmpty();
    }

    @Test
    void aBannedPhraseIsFoundAcrossLines() {
        List<String> found = new ArrayList<>();
        Path file = SourceTree.root().resolve("Example.java");
        collect(file, "/** Whether it starts for\n     * ever. */", found);
        collect(file, "\"the follower lags behind the leader\"", found);
        collect(file, "# The entry is not committed any\n# more.", found);
        assertThat(found)
                .containsExactly("Example.java: for ever", "Example.java: /** Whether", "Example.java: any more");
    }

    private static void collect(Path file, String text, List<String> found) {
        String name = SourceTree.root().relativize(file) + ": ";
        BANNED.matcher(LINE_BREAK.matcher(text).replaceAll(" "))
                .results()
                .forEach(phrase -> found.add(name + phrase.group()));
        WRONG_BEGINNING
                .matcher(text)
                .results()
                .forEach(start ->
                        found.add(name + LINE_BREAK.matcher(start.group()).replaceAll(" ")));
    }
}
