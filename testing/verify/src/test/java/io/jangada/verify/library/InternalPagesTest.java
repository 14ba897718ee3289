package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the pages for contributors name existing code. */
final class InternalPagesTest {
    private static final Path INTERNALS = SourceTree.root().resolve("docs/internals");

    /** Matches a class in backticks, with an optional package (1), its name (2) and an optional member (3). */
    private static final Pattern CLASS =
            Pattern.compile("`((?:[a-z]+\\.)*)([A-Z]\\w*[a-z]\\w*)(?:\\.(\\w+))?[.\\w…]*`");

    private static final Pattern DECLARATION = Pattern.compile("\\b(?:class|interface|record|enum) ([A-Z]\\w*)");

    /** Matches the name of a property that the simulator checks. It is a string, and not always a class. */
    private static final Pattern PROPERTY = Pattern.compile("\"([A-Z]\\w*)\"");

    /** Matches a class that is a link by reference, and the line that defines the path of such a link. */
    private static final Pattern REFERENCE = Pattern.compile("\\[`([A-Z]\\w*)`](?![(:])");

    private static final Pattern DEFINITION = Pattern.compile("(?m)^\\[`(\\w+)`]: (.+)$");

    /** Words that look like classes of this project but are not. */
    private static final Set<String> NOT_CLASSES = Set.of(
            "Manager",
            "Util",
            "Helper",
            "Impl",
            "System",
            "Thread",
            "Error",
            "IllegalArgumentException",
            "FutureReturnValueIgnored",
            "AnnotateFormatMethod",
            "IfChainToSwitch",
            "InlineFormatString",
            "JUnitMethodInvoked",
            "MixedMutabilityReturnType",
            "ReferenceEquality",
            "StringSplitter",
            "RedundantControlFlow",
            "Http2MultiplexHandler",
            "LockProvider",
            "LockRegistry",
            "AppendR",
            "Codec",
            "Store");

    /** The source files that declare each simple name of a class or property. */
    private static final Map<String, List<String>> SOURCES = readSources();

    private static Map<String, List<String>> readSources() {
        Path testkit = SourceTree.root().resolve("testing/testkit/src");
        Map<String, List<String>> sources = new HashMap<>();
        for (Path file : SourceTree.files(".java")) {
            String source = SourceTree.read(file);
            boolean hasCheckers = file.startsWith(testkit) || source.startsWith("package io.jangada.verify.history;");
            for (Pattern names : hasCheckers ? List.of(DECLARATION, PROPERTY) : List.of(DECLARATION)) {
                for (MatchResult name : names.matcher(source).results().toList()) {
                    sources.computeIfAbsent(name.group(1), key -> new ArrayList<>())
                            .add(source);
                }
            }
        }
        return sources;
    }

    @Test
    void namedClassesAndMembersExist() {
        List<Path> pages = new ArrayList<>(pagesIn(INTERNALS));
        pages.add(SourceTree.root().resolve("ARCHITECTURE.md"));
        pages.add(SourceTree.root().resolve("CONTRIBUTING.md"));
        // The glossary and the settings join terms of the manual with names in the code.
        pages.add(SourceTree.root().resolve("docs/concepts.md"));
        pages.add(SourceTree.root().resolve("docs/library/settings.md"));
        List<String> missing = new ArrayList<>();
        for (Path page : pages) {
            for (String name : missingNames(SourceTree.read(page))) {
                missing.add(SourceTree.root().relativize(page) + ": " + name);
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void aWrongPackageClassOrMemberIsFound() {
        String text = "`role.TermGate.receive`, `log.TermGate`, `TermDoor`, `TermGate.answerStale`";
        assertThat(missingNames(text)).containsExactly("`log.TermGate`", "`TermDoor`", "`TermGate.answerStale`");
    }

    private static List<String> missingNames(String text) {
        return CLASS.matcher(text)
                .results()
                .filter(name -> !NOT_CLASSES.contains(name.group(2)) && !exists(name))
                .map(MatchResult::group)
                .toList();
    }

    /** A page can shorten the name of a member, so its beginning is enough. */
    private static boolean exists(MatchResult name) {
        String packageEnd = name.group(1).replaceFirst("\\.$", ";");
        String member = name.group(3) == null ? "" : " " + name.group(3);
        return SOURCES.getOrDefault(name.group(2), List.of()).stream()
                .anyMatch(source -> source.contains(packageEnd) && source.contains(member));
    }

    @Test
    void classesOnThePathOfARequestLinkToTheirFiles() {
        Path page = INTERNALS.resolve("request-path.md");
        String text = SourceTree.read(page);
        List<String> defined = new ArrayList<>();
        for (MatchResult link : DEFINITION.matcher(text).results().toList()) {
            assertThat(page.resolveSibling(link.group(2))).isRegularFile().hasFileName(link.group(1) + ".java");
            defined.add(link.group(1));
        }
        assertThat(REFERENCE.matcher(text).results().map(link -> link.group(1)).distinct())
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(defined);
    }

    private static List<Path> pagesIn(Path folder) {
        return SourceTree.files(".md").stream()
                .filter(page -> page.startsWith(folder))
                .toList();
    }
}
