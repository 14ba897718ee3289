package io.jangada.verify.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds three small modules with the root POM. Each depends on the previous one. */
@Tag("process")
final class TestPoolTest {
    @TempDir
    private Path root;

    @Test
    void aFailedTestAndAnEndedJvmFailTheBuildAndHideNoLaterModule() throws IOException {
        copyBuild();
        String junit = "<groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId>";
        String ours = "<groupId>io.jangada</groupId><version>${revision}</version><artifactId>%s</artifactId>";
        writeModule("fails", junit, "throw new AssertionError();");
        writeModule("halts", ours.formatted("fails"), "Runtime.getRuntime().halt(1);");
        writeModule("passes", ours.formatted("halts"), "");

        ChildProcess.Finished build = ChildProcess.run(
                List.of(System.getenv().getOrDefault("JANGADA_MVN", "mvn"), "-B", "verify"),
                root,
                "",
                Duration.ofMinutes(9));

        assertThat(build.output())
                .contains("[ERROR] fails: ", "[ERROR] halts: ")
                .containsPattern("Tests run: 1, Failures: 0, Errors: 0.* in passes.OneTest")
                .doesNotContain("[ERROR] passes: ");
        assertThat(build.exitCode()).isEqualTo(1);
    }

    private void copyBuild() throws IOException {
        Path source = SourceTree.root();
        for (Path file : SourceTree.files("")) {
            Path name = source.relativize(file);
            if (Stream.of(".mvn", "bom", "config", "testing/pool").anyMatch(name::startsWith)) {
                write(name.toString(), SourceTree.read(file));
            }
        }
        String modules = "<modules><module>bom</module><module>testing/pool</module><module>fails</module>"
                + "<module>halts</module><module>passes</module></modules>";
        write(
                "pom.xml",
                SourceTree.read(source.resolve("pom.xml")).replaceFirst("(?s)<modules>.*?</modules>", modules));
    }

    private void writeModule(String name, String dependency, String test) throws IOException {
        write(name + "/pom.xml", """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <parent>
                    <groupId>io.jangada</groupId><artifactId>jangada-parent</artifactId><version>${revision}</version>
                  </parent>
                  <artifactId>%s</artifactId>
                  <dependencies><dependency>%s</dependency></dependencies>
                </project>
                """.formatted(name, dependency));
        write(
                name + "/src/test/java/" + name + "/OneTest.java",
                "package %s; class OneTest { @org.junit.jupiter.api.Test void one() { %s } }".formatted(name, test));
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text);
    }
}
