package io.jangada.verify.process;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An earlier release. Its first use builds it from the history of this repository, in {@code target/releases}. */
public enum Release {
    V0_1_0("0.1.0", "jangada-server", "io.jangada.server.cli.Main", "server"),
    V0_2_0("0.2.0", "jangada-server", "io.jangada.server.command.ServerMain"),
    V0_3_0("0.3.0", "server/server", "io.jangada.server.command.ServerMain"),
    V0_4_0("0.4.0", "server/server", "io.jangada.server.command.ServerMain"),
    V0_5_0("0.5.0", "server/server", "io.jangada.server.command.ServerMain"),
    V0_6_0("0.6.0", "server/server", "io.jangada.server.command.ServerMain"),
    V0_7_0("0.7.0", "server/server", "io.jangada.server.command.ServerMain");

    /** Each release logs these words if a peer sends a frame or message that it cannot decode. */
    public static final String UNREADABLE_MESSAGE = "because of malformed input";

    private static final String BUILD = """
            git -C "$1" archive "$2" | tar -x
            "${JANGADA_MVN:-mvn}" -q -B -pl :jangada-server -am package -Dmaven.test.skip \
                -Djangada.checks=-parameters -Dspotless.check.skip -Dcheckstyle.skip
            touch built
            """;

    private final String number;
    private final String serverModule;
    private final String serverProgram;

    Release(String number, String serverModule, String... serverProgram) {
        this.number = number;
        this.serverModule = serverModule;
        this.serverProgram = String.join(" ", serverProgram);
    }

    /** Returns the releases to test: all, or the one that a property like {@code -Dupgrade.from=0.1.0} names. */
    public static List<Release> selected() {
        String wanted = System.getProperty("upgrade.from");
        List<Release> selected = Stream.of(values())
                .filter(release -> wanted == null || release.number.equals(wanted))
                .toList();
        assertThat(selected)
                .as("-Dupgrade.from=%s must name a release in docs/upgrading.md", wanted)
                .isNotEmpty();
        return selected;
    }

    /** Returns whether this release opens the store of a server and the folder of a host that this build wrote. */
    public boolean readsCurrentFolders() {
        return compareTo(V0_3_0) >= 0;
    }

    /** Returns the class path of the server, which includes the library. */
    public String classPath() {
        Path target = built().resolve(serverModule).resolve("target");
        return target.resolve("classes") + ":" + target.resolve("lib") + "/*";
    }

    List<String> server(List<String> javaOptions, List<String> flags) {
        List<String> command = new ArrayList<>(List.of(ServerCommand.java(), "-Xmx512m", ServerCommand.SHORT_RUN));
        command.addAll(javaOptions);
        command.addAll(List.of("-cp", classPath()));
        command.addAll(List.of(serverProgram.split(" ")));
        command.addAll(flags);
        return command;
    }

    private String commit() {
        Matcher row = Pattern.compile("(?m)^\\| " + Pattern.quote(number) + " \\| `(\\p{XDigit}+)`")
                .matcher(SourceTree.read(SourceTree.root().resolve("docs/upgrading.md")));
        assertThat(row.find())
                .as("docs/upgrading.md has the commit of %s", number)
                .isTrue();
        return row.group(1);
    }

    private synchronized Path built() {
        Path folder = Path.of("target", "releases", number).toAbsolutePath();
        try (FileChannel lock = FileChannel.open(
                Files.createDirectories(folder).resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // The tests of other JVMs use the same build.
            lock.lock();
            if (!Files.exists(folder.resolve("built"))) {
                List<String> command = List.of(
                        "bash",
                        "-eo",
                        "pipefail",
                        "-c",
                        BUILD,
                        "build",
                        SourceTree.root().toString(),
                        commit());
                ChildProcess.Finished build = ChildProcess.run(command, folder, "", Duration.ofMinutes(30));
                assertThat(build.exitCode())
                        .as("the build of %s, which needs the whole git history:%n%s", number, build.output())
                        .isZero();
            }
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
