package io.jangada.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The command line of the server: messages and exit codes for wrong arguments and settings. */
class ServerCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final Path folder;

    ServerCommandTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void theHelpListsSettingsAndExitCodes() {
        assertThat(run("--help")).isZero();
        assertThat(out.toString()).contains("Usage: jangada server", "--listen-client-urls=URLS", "Exit codes:");
    }

    @Test
    void unknownKeysAndInvalidValuesAreRejected() throws IOException {
        Path file = Files.writeString(folder.resolve("c.yaml"), "nmae: n1\n");
        assertThat(run("--config", file.toString())).isEqualTo(ExitCode.USAGE);
        assertThat(run("--election-timeout", "soon")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString())
                .contains("unknown key 'nmae'; did you mean 'name'?")
                .contains("flag --election-timeout: election-timeout 'soon' cannot be used");
    }

    @Test
    void wrongArgumentsAreReportedBriefly() {
        assertThat(run("start")).isEqualTo(ExitCode.USAGE);
        assertThat(run("--nmae", "n1")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString().lines())
                .containsExactly(
                        "jangada: Unexpected argument: 'start'",
                        "Try 'jangada server --help'.",
                        "jangada: Unknown option: '--nmae'; did you mean '--name'?",
                        "Try 'jangada server --help'.");
    }

    @Test
    void aBusyPortIsReportedWithTheFlagThatChangesIt() throws IOException {
        try (ServerSocket busy = new ServerSocket(0)) {
            int port = busy.getLocalPort();
            String data = folder.resolve("d").toString();
            assertThat(run("--data-dir", data, "--listen-client-urls", "http://127.0.0.1:" + port))
                    .isEqualTo(ExitCode.CANNOT_START);
            assertThat(err.toString())
                    .contains("127.0.0.1:" + port + ": the port is in use")
                    .contains("choose another port with --listen-client-urls");
        }
    }

    /** Java replaces characters that the locale does not have by U+FFFD. */
    @Test
    void argumentsWithLostCharactersAreRejected() {
        assertThat(run("--name", "cl\uFFFD\uFFFD")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("Cannot read the argument 'cl\uFFFD\uFFFD': it is not valid UTF-8");
        assertThat(ArgumentCheck.problem(new String[] {"put", "cl\uFFFD\uFFFD"}, "ANSI_X3.4-1968"))
                .hasValueSatisfying(problem -> assertThat(problem)
                        .contains("the character set of the locale, ANSI_X3.4-1968", "Set LC_ALL to a UTF-8 locale"));
        assertThat(ArgumentCheck.problem(new String[] {"put", "clé"}, "UTF-8")).isEmpty();
    }

    private int run(String... arguments) {
        CommandLine line = ServerMain.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return CommandRunner.run(line, arguments);
    }
}
