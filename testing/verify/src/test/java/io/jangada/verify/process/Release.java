package io.jangada.verify.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.verify.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A release from the table in docs/upgrading.md. Its first use builds it from git, in {@code ~/.cache/jangada}. */
public final class Release {
    /** Each release logs these words if a peer sends a frame or message that it cannot decode. */
    public static final String UNREADABLE_MESSAGE = "because of malformed input";

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String BUILD = """
            git -C "$1" archive "$2" | tar -x
            "${JANGADA_MVN:-mvn}" -q -B -pl :jangada-cli -am package -Dmaven.test.skip \
                -Djangada.checks=-parameters -Dspotless.check.skip -Dcheckstyle.skip
            touch built
            """;

    private final Path folder;

    private Release(String commit) {
        this.folder = build(commit);
    }

    /** Returns the last release. Skips the test if the checkout lacks its commit. */
    public static Release last() {
        String commit = commitOf("[0-9.]+");
        assumeTrue(
                shell(SourceTree.root(), "git cat-file -e " + commit).exitCode() == 0,
                "the checkout lacks " + commit + ", the commit of the last release. Fetch the whole git history");
        return new Release(commit);
    }

    /** Returns the release with this version. Fails if the checkout lacks its commit. */
    public static Release of(String version) {
        return new Release(commitOf(Pattern.quote(version)));
    }

    /** Returns the class path of the server, which includes the library. */
    public String classPath() {
        return classPath("server/server");
    }

    /** Returns a path in the sources of this release. */
    public Path source(String path) {
        return folder.resolve(path);
    }

    private String classPath(String module) {
        Path target = folder.resolve(module).resolve("target");
        return target.resolve("classes") + ":" + target.resolve("lib") + "/*";
    }

    /** Runs a {@code jangada} command of this release. Requires success and returns the output. */
    public String jangada(List<String> words) {
        List<String> command = java(List.of(), classPath("server/cli"), "io.jangada.cli.Main", words);
        ChildProcess.Finished finished = ChildProcess.run(command, folder, "", LIMIT);
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        return finished.output();
    }

    List<String> server(List<String> javaOptions, List<String> flags) {
        return java(javaOptions, classPath(), "io.jangada.server.command.ServerMain", flags);
    }

    /**
     * Starts all members of a release on the data folders of a later one, and returns whether they serve. If they exit
     * instead, requires that the folders are unchanged.
     */
    public static boolean opensOrLeavesUnchanged(
            List<Path> data, Runnable start, BooleanSupplier serve, BooleanSupplier exited, Supplier<String> logs) {
        List<String> before = checksums(data);
        start.run();
        Waiting.until("all serve or all exit", LIMIT, () -> exited.getAsBoolean() || serve.getAsBoolean(), logs);
        if (!exited.getAsBoolean()) {
            return true;
        }
        assertThat(checksums(data)).as(logs).containsExactlyInAnyOrderElementsOf(before);
        return false;
    }

    /** Returns a line for each file in these folders, with the checksum of its content. */
    public static List<String> checksums(List<Path> folders) {
        // A node writes its process id to LOCK before it reads anything else. RocksDB rewrites its files at each open,
        // before the server can read the format of the store.
        String script = "find \"$1\" -name kv -prune -o -type f ! -name LOCK -exec sha256sum {} + -o -print";
        return folders.stream()
                .flatMap(data -> shell(data, script, data.toString()).output().lines())
                .toList();
    }

    private static List<String> java(List<String> options, String classPath, String main, List<String> arguments) {
        List<String> command = new ArrayList<>(
                List.of(ServerCommand.java(), "-Xms64m", "-Xmx512m", "-XX:+UseSerialGC", ServerCommand.SHORT_RUN));
        command.addAll(options);
        command.addAll(List.of("-cp", classPath, main));
        command.addAll(arguments);
        return command;
    }

    /** Returns the commit in the first row whose version matches the pattern. The newest release is first. */
    private static String commitOf(String version) {
        MatchResult row = Pattern.compile("(?m)^\\| " + version + " \\| `(\\p{XDigit}+)`")
                .matcher(SourceTree.read(SourceTree.root().resolve("docs/upgrading.md")))
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError("docs/upgrading.md has no commit for the release " + version));
        return row.group(1);
    }

    private static synchronized Path build(String commit) {
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path folder = Path.of(cache.isEmpty() ? System.getProperty("user.home") + "/.cache" : cache)
                .resolve("jangada/programs-" + commit);
        try (FileChannel lock = FileChannel.open(
                Files.createDirectories(folder).resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // The tests of other JVMs use the same build.
            lock.lock();
            if (!Files.exists(folder.resolve("built"))) {
                ChildProcess.Finished build =
                        shell(folder, BUILD, SourceTree.root().toString(), commit);
                assertThat(build.exitCode())
                        .as("the build of %s, which needs the whole git history:%n%s", commit, build.output())
                        .isZero();
            }
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ChildProcess.Finished shell(Path folder, String script, String... arguments) {
        List<String> command = new ArrayList<>(List.of("bash", "-eo", "pipefail", "-c", script, "bash"));
        command.addAll(List.of(arguments));
        return ChildProcess.run(command, folder, "", Duration.ofMinutes(30));
    }
}
