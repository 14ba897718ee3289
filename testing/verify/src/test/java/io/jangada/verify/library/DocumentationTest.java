package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks the links, anchors and line lengths of all pages. */
final class DocumentationTest {
    private static final Pattern LINK = Pattern.compile("]\\(([^)#]+)(#[^)]*)?\\)");
    private static final Pattern ANCHOR = Pattern.compile("]\\(([^)#]*)#([^)]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{Alnum}_ -]");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^```.*?^```");
    private static final int MAX_COLUMNS = 120;

    @Test
    void linkedFilesExist() {
        List<String> broken = new ArrayList<>();
        for (Path page : SourceTree.files(".md")) {
            Matcher link = LINK.matcher(SourceTree.read(page));
            while (link.find()) {
                String target = link.group(1);
                Path folder = page.getParent();
                if (!target.contains("://") && folder != null && !Files.exists(folder.resolve(target))) {
                    broken.add(SourceTree.root().relativize(page) + " -> " + target);
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void anchorsLeadToHeadings() {
        List<String> broken = new ArrayList<>();
        for (Path page : SourceTree.files(".md")) {
            Matcher link = ANCHOR.matcher(SourceTree.read(page));
            while (link.find()) {
                String path = link.group(1);
                Path target = path.isEmpty() ? page : page.resolveSibling(path).normalize();
                // SpecificationTest checks the links to lines of the specification.
                if (!path.contains("://")
                        && !path.endsWith(".tla")
                        && !anchorsOf(target).contains(link.group(2))) {
                    broken.add(SourceTree.root().relativize(page) + " -> " + path + "#" + link.group(2));
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    /**
     * Returns the anchors that GitHub creates for the headings: in lower case, without punctuation, and with hyphens
     * for spaces.
     */
    private static Set<String> anchorsOf(Path page) {
        return HEADING.matcher(SourceTree.read(page))
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                .map(heading ->
                        PUNCTUATION.matcher(heading).replaceAll("").strip().replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    /** Tables, links and code blocks may be wider. */
    @Test
    void linesOfPagesAreShort() {
        List<String> tooLong = new ArrayList<>();
        for (Path page : SourceTree.files(".md")) {
            String text = CODE_BLOCK.matcher(SourceTree.read(page)).replaceAll("");
            text.lines()
                    .filter(line -> line.length() > MAX_COLUMNS && !line.startsWith("|") && !line.contains("]("))
                    .forEach(line -> tooLong.add(SourceTree.root().relativize(page) + ": " + line));
        }
        assertThat(tooLong).isEmpty();
    }
}
