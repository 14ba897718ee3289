package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets Maven resolve each published module as the only dependency of a project. The versions that our parent POM
 * manages do not apply there.
 *
 * <p>The published POMs and these projects form one reactor, so the test installs nothing. The script
 * {@code .ci/consumers} runs programs against installed jars.
 */
@Tag("release")
final class ConsumersTest {
    private static final String PARENT = SourceTree.read(SourceTree.root().resolve("pom.xml"));
    private static final String VERSION = PublishedPomTest.version();

    /** The libraries whose jars must have the tested version: the path in a repository, and the property in our POM. */
    private static final Map<String, String> LIBRARIES = Map.of(
            "io/netty/", "netty",
            "io/grpc/", "grpc",
            "com/google/protobuf/", "protobuf",
            "com/google/code/gson/", "gson",
            "io/micrometer/", "micrometer",
            "io/prometheus/", "prometheus",
            "org/slf4j/", "slf4j");

    private static final String PROJECT = """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>app</groupId>
              <artifactId>%s</artifactId>
              <version>1</version>
              %s
            </project>
            """;

    private static final String DEPENDENCY = """
            <dependencies>
              <dependency><groupId>io.jangada</groupId><artifactId>%s</artifactId><version>%s</version></dependency>
            </dependencies>
            """;

    /** The class path of the project that depends on each module. */
    private static final Map<String, List<Path>> CLASS_PATHS = new TreeMap<>();

    @BeforeAll
    static void resolve(@TempDir Path reactor) throws Exception {
        StringBuilder modules = new StringBuilder();
        for (String artifact : PublishedPomTest.published()) {
            Path pom = PublishedPomTest.folder(artifact).resolve("target/published-pom.xml");
            writePom(reactor.resolve(artifact), SourceTree.read(pom));
            String app = "app-" + artifact;
            writePom(reactor.resolve(app), PROJECT.formatted(app, DEPENDENCY.formatted(artifact, VERSION)));
            modules.append("<module>" + artifact + "</module><module>" + app + "</module>");
        }
        writePom(reactor, PROJECT.formatted("all", "<packaging>pom</packaging><modules>" + modules + "</modules>"));
        // Maven resolves a module of a reactor only if it has a jar. Empty ones are enough.
        List<String> command = List.of(
                System.getenv().getOrDefault("JANGADA_MVN", "mvn"),
                "-q",
                "-B",
                goal("maven-jar-plugin", "jar"),
                goal("maven-dependency-plugin", "build-classpath"),
                "-Dmdep.outputFile=class-path");
        Files.writeString(
                Files.createDirectory(reactor.resolve(".mvn")).resolve("jvm.config"), "-XX:TieredStopAtLevel=1");
        ChildProcess.Finished maven = ChildProcess.run(command, reactor, "", Duration.ofMinutes(10));
        assertThat(maven.exitCode()).as(maven.output()).isZero();
        for (String artifact : PublishedPomTest.published()) {
            CLASS_PATHS.put(artifact, classPath(reactor.toRealPath(), artifact));
        }
    }

    private static void writePom(Path folder, String content) throws IOException {
        Files.writeString(Files.createDirectories(folder).resolve("pom.xml"), content);
    }

    /** Returns a goal of a plugin in the version that our build uses. */
    private static String goal(String plugin, String name) {
        String version = first(PARENT, plugin + "</artifactId>\\s*<version>([^<]+)<");
        return "org.apache.maven.plugins:" + plugin + ":" + version + ":" + name;
    }

    private static String first(String text, String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(text);
        assertThat(found.find()).as(pattern).isTrue();
        return found.group(1);
    }

    /** Returns the resolved jars, with our classes in the place of the empty ones. */
    private static List<Path> classPath(Path reactor, String artifact) throws IOException {
        List<Path> entries = new ArrayList<>();
        String resolved = SourceTree.read(reactor.resolve("app-" + artifact).resolve("class-path"));
        for (String entry : resolved.split(File.pathSeparator, -1)) {
            Path jar = Path.of(entry).toRealPath();
            entries.add(
                    jar.startsWith(reactor)
                            ? PublishedPomTest.folder(
                                            reactor.relativize(jar).getName(0).toString())
                                    .resolve("target/classes")
                            : jar);
        }
        return entries;
    }

    @Test
    void eachModuleBringsTheTestedVersions() {
        List<String> checked = new ArrayList<>();
        List<String> wrong = new ArrayList<>();
        CLASS_PATHS.forEach((artifact, jars) -> LIBRARIES.forEach((group, property) -> {
            String version = first(PARENT, "<" + property + ".version>([^<]+)<");
            for (Path jar : jars) {
                String path = jar.toString().replace(File.separatorChar, '/');
                if (path.contains("/" + group)) {
                    checked.add(group);
                    if (!path.contains("/" + version + "/")) {
                        wrong.add(artifact + " brings " + jar.getFileName() + " instead of version " + version);
                    }
                }
            }
        }));
        assertThat(wrong).isEmpty();
        assertThat(checked).containsAll(LIBRARIES.keySet());
    }
}
