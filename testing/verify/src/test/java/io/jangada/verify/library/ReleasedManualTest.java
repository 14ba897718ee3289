package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.ServerCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.discovery.PackageNameFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Follows the manual of the last release with this build: after the {@link UpgradeSteps}, its {@link Snippets} compile,
 * and its examples and its tutorial run.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("process")
final class ReleasedManualTest {
    private static final String VERSION = "0.8.0";
    private static final String COMMIT = "9f968483e";
    private static final Duration LIMIT = Duration.ofMinutes(8);

    private Path release = Path.of("");
    private Path classes = Path.of("");

    @BeforeAll
    void compileTheUpgradedManual(@TempDir Path tree, @TempDir Path build) throws IOException {
        Path root = SourceTree.root();
        assumeTrue(
                Files.exists(root.resolve(".git"))
                        && run(root, "git", "rev-parse", "--is-shallow-repository")
                                .startsWith("false"),
                "needs the whole git history");
        String archive = build.resolve("release.tar").toString();
        run(root, "git", "archive", "-o", archive, COMMIT, "README.md", "config", "docs", "examples", "*/src/main/*");
        run(tree, "tar", "-xf", archive);
        String changelog = SourceTree.read(root.resolve("CHANGELOG.md"));
        UpgradeSteps steps = new UpgradeSteps(
                SourceTree.read(root.resolve("config/upgrade-steps.txt")),
                changelog.substring(0, changelog.indexOf("\n## " + VERSION)));
        List<Path> files;
        try (Stream<Path> all = Files.walk(tree)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        for (Path file : files) {
            if (SourceTree.isUserPage(tree, file) || file.startsWith(tree.resolve("examples"))) {
                Files.writeString(file, steps.apply(Files.readString(file)));
            }
        }
        release = tree;
        classes = Snippets.compile(tree, files, steps::apply, build);
        assertThat(steps.unused()).as("edits that change nothing").isEmpty();
    }

    @Test
    void theExamplesPassTheirTests() {
        List<Path> path = new ArrayList<>(ServerCommand.classPath());
        // Logback would write to the standard output, which has the answers of the programs.
        path.removeIf(entry -> entry.getFileName().toString().startsWith("logback-")
                || LibraryPath.isOursOutside(
                        entry, "library", "integrations", "testing/testkit", "testing/support", "testing/verify"));
        path.addAll(0, List.of(classes, release.resolve("examples/src/test/resources")));
        String output = run(
                release.resolve("examples"),
                ServerCommand.java(),
                "-Xmx512m",
                ServerCommand.SHORT_RUN,
                // The limits of those tests cover many starts of Java, so they measure the load of the machine.
                "-Djunit.jupiter.execution.timeout.mode=disabled",
                "-cp",
                LibraryPath.join(path),
                Runner.class.getName(),
                classes.toString());
        assertThat(output).containsPattern("\\b[1-9]\\d+ tests successful");
    }

    @Test
    void theTutorialWorks(@TempDir Path forProgram, @TempDir Path forTests) throws Exception {
        tutorialIn(forProgram).theDataFromTheClassPathIsRestoredOnTheModulePath();
        tutorialIn(forTests).theTestsOfThePagePass();
    }

    private TutorialTest tutorialIn(Path folder) {
        return new TutorialTest(folder) {
            @Override
            Path root() {
                return release;
            }
        };
    }

    private static String run(Path folder, String... command) {
        ChildProcess.Finished finished = ChildProcess.run(List.of(command), folder, "", LIMIT);
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        return finished.output();
    }

    /** Runs the tests in a folder of classes. They need their own JVM, because they read files by relative paths. */
    static final class Runner {
        private Runner() {}

        public static void main(String[] args) {
            SummaryGeneratingListener listener = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(DiscoverySelectors.selectClasspathRoots(Set.of(Path.of(args[0]))))
                                    .filters(PackageNameFilter.includePackageNames("io.jangada.examples"))
                                    .build(),
                            listener);
            StringWriter report = new StringWriter();
            listener.getSummary().printFailuresTo(new PrintWriter(report), 30);
            listener.getSummary().printTo(new PrintWriter(report));
            System.out.println(report);
            System.exit(listener.getSummary().getTotalFailureCount() == 0 ? 0 : 1);
        }
    }
}
