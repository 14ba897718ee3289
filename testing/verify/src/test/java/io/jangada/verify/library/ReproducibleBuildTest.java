package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Everybody can verify that the published files come from the sources: each build of a version has the same bytes. */
@Tag("long")
final class ReproducibleBuildTest {
    /** The jars with classes, sources and Javadoc, and the lists of dependencies. */
    private static final Pattern PUBLISHED = Pattern.compile("[a-z/-]+/target/(jangada.*\\.jar|bom\\.json)");

    @Test
    void twoBuildsInDifferentFoldersMakeTheSameFiles(@TempDir Path folder) throws Exception {
        Map<String, String> first = build(folder.resolve("first"));
        assertThat(first).containsKeys("library/jangada/target/bom.json", "integrations/micrometer/target/bom.json");
        assertThat(first).hasSizeGreaterThan(40).isEqualTo(build(folder.resolve("the second")));
    }

    /** Builds a copy of the sources, and returns the hash of each published file. */
    private static Map<String, String> build(Path copy) throws Exception {
        for (Path file : SourceTree.files("")) {
            Path target = copy.resolve(SourceTree.root().relativize(file).toString());
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
        }
        String maven = System.getenv().getOrDefault("JANGADA_MVN", "mvn");
        ChildProcess.Finished finished = ChildProcess.run(
                List.of(
                        maven,
                        "-q",
                        "-B",
                        "-Prelease",
                        "-pl",
                        ":jangada-cli,:jangada-embedded,:jangada-remote,:jangada-rocksdb,"
                                + ":jangada-spring-boot-starter,:jangada-testkit",
                        "-am",
                        "verify",
                        "-Dgpg.skip",
                        "-Djangada.url=https://jangada.invalid/jangada",
                        "-Dmaven.test.skip"),
                copy,
                "",
                Duration.ofMinutes(60));
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        return hashes(copy);
    }

    private static Map<String, String> hashes(Path copy) throws Exception {
        Map<String, String> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(copy, 3)) {
            for (Path file : files.toList()) {
                String name = copy.relativize(file).toString();
                if (PUBLISHED.matcher(name).matches()) {
                    hashes.put(name, hash(file));
                }
            }
        }
        return hashes;
    }

    private static String hash(Path file) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
    }
}
