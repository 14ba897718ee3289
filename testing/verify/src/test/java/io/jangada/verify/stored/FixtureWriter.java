package io.jangada.verify.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.TreeRemoval;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Writes new fixtures, as docs/internals/fixtures.md describes. It runs only if {@code -Dtest} names it. */
final class FixtureWriter {
    private static final int KILLED = 128 + 9;

    static Stream<String> names() {
        return Stream.of(System.getProperty("fixtures", "").split(","));
    }

    @ParameterizedTest
    @MethodSource("names")
    void write(String name, @TempDir Path folder) throws Exception {
        assertThat(name).as("a name in -Dfixtures, which ends with a commit").matches("[a-z-]+-\\p{XDigit}{7,8}");
        assertThat(FixtureZip.FOLDER.resolve(name + ".zip")).doesNotExist();
        Fixture fixture = new Fixture(name, folder, System.getProperty("fixtures.release", ""));
        if (fixture.has("server")) {
            fixture.write();
        } else {
            String classPath = fixture.release().isEmpty()
                    ? ServerCommand.classPath().stream().map(Path::toString).collect(Collectors.joining(":"))
                    : Path.of("target/test-classes").toAbsolutePath() + ":" + fixture.release();
            List<String> command = List.of(
                    ServerCommand.java(),
                    ServerCommand.SHORT_RUN,
                    "-Dlogback.configurationFile=io/jangada/server/logback.xml",
                    "-cp",
                    classPath,
                    Fixture.class.getName(),
                    name,
                    folder.toString());
            ChildProcess.Finished writer = ChildProcess.run(command, folder, "", Fixture.LIMIT.multipliedBy(2));
            assertThat(writer.exitCode()).as(writer.output()).isEqualTo(fixture.has("killed") ? KILLED : 0);
        }
        if (fixture.has("backup")) {
            TreeRemoval.remove(fixture.data());
        }
        FixtureZip.pack(fixture);
    }
}
