package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.ServerCommand;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Follows docs/library/tutorial.md: takes the files from the page, and compiles the project after each step. */
class TutorialTest {
    private static final Pattern EDIT = Pattern.compile("(?s)Create `(\\S+)`:\n\n```java\n(.*?)```");
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final Path folder;

    TutorialTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** Returns the source tree that has the page. */
    Path root() {
        return SourceTree.root();
    }

    private String page() {
        return SourceTree.read(root().resolve("docs/library/tutorial.md"));
    }

    @Test
    @Tag("process")
    void theDataFromTheClassPathIsRestoredOnTheModulePath() throws IOException {
        follow();
        String path = folder.resolve("classes") + File.pathSeparator + LibraryPath.withObjects();
        String address = "127.0.0.1:" + FreePorts.take(1).get(0);
        assertThat(answers(
                        "deposit ana 500\ntransfer ana bo 900\ntransfer ana bo 200\n",
                        "-cp",
                        path,
                        "demo.Main",
                        address,
                        address))
                .containsExactly("-> 500", "-> ana has only 500 cents", "-> 300");
        assertThat(answers("balance ana\nbalance bo\n", "-p", path, "-m", "demo/demo.Main", address, address))
                .containsExactly("-> 300", "-> 200");
    }

    @Test
    void theTestsOfThePagePass() throws Exception {
        follow();
        URL[] path = {
            folder.resolve("classes").toUri().toURL(),
            folder.resolve("test/classes").toUri().toURL()
        };
        try (URLClassLoader loader = new URLClassLoader(path, getClass().getClassLoader())) {
            Class<?> type = loader.loadClass("demo.BankTest");
            List<Method> tests =
                    AnnotationSupport.findAnnotatedMethods(type, Test.class, HierarchyTraversalMode.TOP_DOWN);
            assertThat(tests).isNotEmpty();
            tests.forEach(test -> ReflectionSupport.invokeMethod(test, ReflectionSupport.newInstance(type)));
        }
    }

    /** Writes the files of the page, and compiles the project after each step. */
    private void follow() throws IOException {
        Set<Path> main = new LinkedHashSet<>();
        List<MatchResult> edits = EDIT.matcher(page()).results().toList();
        assertThat(edits).hasSize(page().split("```java", -1).length - 1).isNotEmpty();
        for (MatchResult edit : edits) {
            Path file = folder.resolve(edit.group(1));
            Files.createDirectories(file.getParent());
            Files.writeString(file, edit.group(2));
            if (edit.group(1).startsWith("src/test")) {
                String path = Stream.concat(Stream.of(folder.resolve("classes")), ServerCommand.classPath().stream())
                        .map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator));
                CounterProgram.compile(folder.resolve("test"), List.of("-cp", path), List.of(file));
            } else {
                main.add(file);
                String option = file.endsWith("module-info.java") ? "-p" : "-cp";
                CounterProgram.compile(folder, List.of(option, LibraryPath.withObjects()), List.copyOf(main));
            }
        }
    }

    private List<String> answers(String input, String... arguments) {
        List<String> command = Stream.concat(
                        Stream.of(ServerCommand.java(), ServerCommand.SHORT_RUN), Stream.of(arguments))
                .toList();
        ChildProcess.Finished finished = ChildProcess.run(command, folder, input, LIMIT);
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        return finished.output().lines().filter(line -> line.startsWith("-> ")).toList();
    }
}
