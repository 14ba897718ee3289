package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the API of the published modules with the released one, which programs of users need. */
@Tag("slow")
final class ReleasedApiTest {
    private static final Path RELEASED = SourceTree.root().resolve("config/released-api.txt");
    private static final Set<String> CURRENT = PublicApi.ofPublishedModules();

    @Test
    void theReleasedApiStillExists() throws IOException {
        // .ci/record-release copies this file to RELEASED.
        Files.write(Files.createDirectories(Path.of("target")).resolve("api.txt"), CURRENT);
        assertThat(breaks(Set.copyOf(Files.readAllLines(RELEASED)), CURRENT))
                .as("changes that break programs of users; keep the old form, and add a new method or type")
                .isEmpty();
    }

    /** An export is permanent, so a type in a package for normal use needs a reason: a page for users that names it. */
    @Test
    void theManualNamesEachNewExport() throws IOException {
        Set<String> released = Set.copyOf(Files.readAllLines(RELEASED));
        Set<String> words = Stream.of("docs/library", "docs/server")
                .map(SourceTree.root()::resolve)
                .flatMap(folder -> SourceTree.files(".md").stream().filter(page -> page.startsWith(folder)))
                .flatMap(page -> Stream.of(SourceTree.read(page).split("\\W+")))
                .collect(Collectors.toSet());
        String normalUse = partsOfApiPage()[0];
        assertThat(CURRENT.stream()
                        .filter(line -> line.endsWith(" type parameters") && !released.contains(line))
                        .map(line -> line.replaceFirst(" .*", ""))
                        .filter(type -> normalUse.contains("`" + packageOf(type) + "`"))
                        .filter(type -> !words.contains(type.replaceFirst(".*[.$]", ""))))
                .as("new types that no page names; describe their use, or do not export them")
                .isEmpty();
    }

    @Test
    void theManualAndTheJavadocMarkTheSamePackagesAsLowLevel() {
        String[] parts = partsOfApiPage();
        Set<String> exported = CURRENT.stream().map(ReleasedApiTest::packageOf).collect(Collectors.toSet());
        List<String> checked = new ArrayList<>();
        for (Path file : SourceTree.files("package-info.java")) {
            String source = SourceTree.read(file);
            String name = source.replaceFirst("(?s).*\npackage ([\\w.]+);.*", "$1");
            if (exported.contains(name) && file.toString().contains("src/main/")) {
                assertThat(parts[source.contains("Low-level API") ? 1 : 0]).contains("`" + name + "`");
                checked.add(name);
            }
        }
        assertThat(checked).contains("io.jangada.api", "io.jangada.core");
    }

    @Test
    void aLostMemberAndANewAbstractMethodBreakPrograms() {
        Set<String> released = Set.of("T can be extended", "T.old(): void", "T must implement old()");
        assertThat(breaks(released, released)).isEmpty();
        assertThat(breaks(released, Set.of("T can be extended", "T.new(): void")))
                .containsExactly("lost: T.old(): void");
        assertThat(breaks(released, Set.of("T can be extended", "T.old(): void", "T must implement new()")))
                .containsExactly("new: T must implement new()");
        assertThat(breaks(released, Set.of("T can be extended", "T.old(): void", "U must implement new()")))
                .isEmpty();
    }

    @Test
    void aNewSubtypeOrComponentBreaksProgramsInThePackagesForNormalUse() {
        assertThat(breaks(linesAs("io.jangada.api.T", Old.Shape.class), linesAs("io.jangada.api.T", New.Shape.class)))
                .containsExactly(
                        "lost: io.jangada.api.T consists of [Dot]", "lost: io.jangada.api.T$Dot consists of [x]");
        assertThat(breaks(linesAs("io.jangada.core.T", Old.Shape.class), linesAs("io.jangada.core.T", New.Shape.class)))
                .isEmpty();
    }

    private static Set<String> linesAs(String name, Class<?> type) {
        return PublicApi.of(type).stream()
                .map(line -> line.replace(type.getName(), name))
                .collect(Collectors.toSet());
    }

    @Test
    void eachVisibleMemberHasALine() {
        assertThat(PublicApi.of(Sample.class))
                .map(line -> line.replace(Sample.class.getName(), "Sample"))
                .containsExactly(
                        "Sample can be extended",
                        "Sample is a java.lang.Runnable",
                        "Sample is class with 1 type parameters",
                        "Sample must implement first(java.util.List<T>)",
                        "Sample must implement run()",
                        "Sample(int): protected throws java.io.IOException",
                        "Sample.LIMIT: static int",
                        "Sample.first(java.util.List<T>): protected T",
                        "Sample.run(): void");
    }

    /** Returns the part with the packages for normal use, and the part with the low-level packages. */
    private static String[] partsOfApiPage() {
        return SourceTree.read(SourceTree.root().resolve("docs/library/api.md")).split("## Low-level packages");
    }

    private static String packageOf(String line) {
        return line.replaceFirst("\\.[A-Z].*", "");
    }

    /**
     * Returns the released lines that are gone, and the methods that released types require in addition. Records and
     * sealed types can grow only in the low-level packages.
     */
    private static List<String> breaks(Set<String> released, Set<String> current) {
        String normalUse = partsOfApiPage()[0];
        Stream<String> lost = released.stream()
                .filter(line -> !line.contains(PublicApi.CLOSED) || normalUse.contains("`" + packageOf(line) + "`"))
                .filter(line -> !line.contains(PublicApi.ABSTRACT) && !current.contains(line))
                .map(line -> "lost: " + line);
        Stream<String> added = current.stream()
                .filter(line -> line.contains(PublicApi.ABSTRACT) && !released.contains(line))
                .filter(line -> released.contains(line.split(PublicApi.ABSTRACT, 2)[0] + PublicApi.EXTENDABLE))
                .map(line -> "new: " + line);
        return Stream.concat(lost, added).sorted().toList();
    }

    interface Old {
        sealed interface Shape {
            record Dot(int x) implements Old.Shape {}
        }
    }

    /** Has all members of {@link Old}. */
    interface New {
        sealed interface Shape {
            record Dot(int x, int y) implements New.Shape {
                public Dot(int x) {
                    this(x, 0);
                }
            }

            record Line() implements New.Shape {}
        }
    }

    /** A class with each kind of member. */
    public abstract static class Sample<T> implements Runnable {
        public static final int LIMIT = 1;

        final int hidden;

        protected Sample(int hidden) throws IOException {
            this.hidden = hidden;
        }

        protected abstract T first(List<T> values);

        @Override
        public String toString() {
            return "sample " + hidden;
        }
    }
}
