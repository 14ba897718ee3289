package io.jangada.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The command line of the program {@code etcd}. */
class EtcdCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    /** Each of these spellings reaches the setting, which rejects the value before the server starts. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--election-timeout=soon",
                "-election-timeout=soon",
                "--election-timeout soon",
                "-election-timeout soon",
                "--election-timeout 500 --election-timeout soon",
                "--pre-vote --election-timeout soon",
                "--pre-vote --pre-vote=0 --name= --quota-backend-bytes -1 --election-timeout soon --",
                "--initial-cluster-token -x --election-timeout soon",
                "-pre-vote=false -election-timeout soon"
            })
    void flagsHaveTheSpellingsOfEtcd(String arguments) {
        assertThat(run(arguments.split(" ", -1))).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("flag --election-timeout: election-timeout 'soon' cannot be used");
    }

    @Test
    void scriptsCanReadTheVersion() {
        assertThat(run("--version")).isZero();
        assertThat(out.toString()).matches("(?s)etcd Version: 3\\.6\\.\\d+\\RGit SHA: .*\\RGo Version: .*");
    }

    @Test
    void theVersionFollowsTheSetting() {
        assertThat(run("--reported-etcd-version=3.7.1", "--version")).isZero();
        assertThat(out.toString()).startsWith("etcd Version: 3.7.1");

        CommandLine line = EtcdCommand.commandLine(Map.of("ETCD_REPORTED_ETCD_VERSION", "3.7.2"));
        line.parseArgs("--version");
        assertThat(line.getCommandSpec().version()).startsWith("etcd Version: 3.7.2");
    }

    @Test
    void wrongArgumentsAreReported() {
        assertThat(run("--nmae", "n1")).isEqualTo(ExitCode.USAGE);
        assertThat(run("gateway")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString())
                .contains("Unknown option: '--nmae'; did you mean '--name'?")
                .contains("Unexpected argument: 'gateway'");
    }

    private int run(String... arguments) {
        CommandLine line = EtcdMain.commandLine(Map.of());
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return CommandRunner.run(line, arguments);
    }
}
