package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.cli.output.StandardOutput;
import io.jangada.ports.FreePorts;
import io.jangada.server.command.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands as users type them, with real servers: output and exit codes. */
class CommandLineTest {
    private final TestTerminal terminal = new TestTerminal();
    private final StringWriter out = terminal.out;
    private final StringWriter err = terminal.err;

    private final Path folder;

    CommandLineTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void anErrorEscapesTheTextThatItRepeats() {
        assertThat(terminal.run("get", "key", "--a\n\033[2J")).isEqualTo(2);
        assertThat(err.toString()).contains("--a\\n\\u001b[2J").doesNotContain("\033");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "dev",
                "server",
                "put",
                "get",
                "del",
                "txn",
                "compact",
                "defrag",
                "user",
                "user add",
                "role",
                "role grant-permission",
                "auth",
                "auth enable",
                "watch",
                "lease",
                "lease grant",
                "lease revoke",
                "lease keep-alive",
                "lease timetolive",
                "lease list",
                "lease end-wait",
                "lock",
                "elect",
                "status",
                "alarm",
                "alarm list",
                "alarm disarm",
                "member",
                "member list",
                "member add",
                "member replace",
                "member promote",
                "member demote",
                "member remove",
                "transfer",
                "recover",
                "snapshot",
                "snapshot save",
                "snapshot status",
                "snapshot convert",
                "snapshot restore",
                "log",
                "log verify",
                "log dump",
                "log repair",
                "bench",
                "bench put",
                "bench watch"
            })
    void everyCommandHasAHelpText(String command) {
        String[] words = (command + " --help").strip().split(" ", -1);
        succeeds(words);
        assertThat(out.toString()).contains("Usage: jangada");
        assertThat(out.toString()).contains("Exit codes:");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void keysAreWrittenReadAndDeleted() throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 1)) {
            String endpoints = "--endpoints=" + cluster.endpoint(0);
            succeeds("put", endpoints, "fruit/apple", "red");
            succeeds("put", endpoints, "fruit/pear", "green");
            succeeds("get", endpoints, "fruit/", "--prefix");
            succeeds("get", endpoints, "fruit/", "--prefix", "--limit", "1", "--keys-only");
            succeeds("get", endpoints, "", "--from-key", "--count-only");
            succeeds("del", endpoints, "fruit/apple", "--prev-kv");
            succeeds("get", endpoints, "fruit/apple");
            succeeds("get", endpoints, "fruit/apple", "--rev", "2", "--print-value-only");
            assertThat(out.toString().lines())
                    .containsExactly(
                            "OK",
                            "OK",
                            "fruit/apple",
                            "red",
                            "fruit/pear",
                            "green",
                            "fruit/apple",
                            "2",
                            "1",
                            "fruit/apple",
                            "red",
                            "red");
            assertThat(run("get", endpoints, "fruit/apple", "--rev", "99")).isEqualTo(ExitCode.FAILED);
            assertThat(err.toString()).contains("required revision is a future revision");
        }
    }

    @Test
    void textIsStoredAsTypedAndPrintedAsJson() throws Exception {
        String home = "@" + Files.writeString(folder.resolve("home"), "--prev-kv");
        try (TestCluster cluster = new TestCluster(folder, 1)) {
            String endpoints = "--endpoints=" + cluster.endpoint(0);
            succeeds("put", endpoints, "naïve/clé", "São João");
            succeeds("put", endpoints, "home", home);
            succeeds("get", endpoints, "naïve/clé", "--print-value-only");
            succeeds("get", endpoints, "home", "--print-value-only");
            assertThat(out.toString().lines()).containsExactly("OK", "OK", "São João", home);
            succeeds("put", endpoints, "-w", "json", "a", "1");
            succeeds("get", endpoints, "-w", "json", "a");
            assertThat(out.toString())
                    .containsPattern("\\{\"header\":\\{\"cluster_id\":\\d+,\"member_id\":\\d+,\"revision\":4,"
                            + "\"raft_term\":\\d+}}\\R")
                    .contains("\"kvs\":[{\"key\":\"YQ==\",\"create_revision\":4,\"mod_revision\":4,"
                            + "\"version\":1,\"value\":\"MQ==\"}],\"count\":1}");
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void keysAndValuesArePrintedAsBytes() {
        ByteString bytes = ByteString.copyFrom(new byte[] {'a', (byte) 0xFF, 0, (byte) 0xC3, (byte) 0xA9});
        ByteString text = ByteString.copyFromUtf8("clé");
        assertThat(printed(StandardCharsets.UTF_8, bytes)).isEqualTo(bytes.concat(ByteString.copyFromUtf8("\n")));
        assertThat(printed(StandardCharsets.UTF_8, text)).isEqualTo(ByteString.copyFromUtf8("clé\n"));
        assertThat(printed(StandardCharsets.ISO_8859_1, text))
                .isEqualTo(ByteString.copyFrom("clé\n", StandardCharsets.ISO_8859_1));
        assertThat(printed(StandardCharsets.ISO_8859_1, bytes)).isEqualTo(bytes.concat(ByteString.copyFromUtf8("\n")));
    }

    private static ByteString printed(Charset charset, ByteString bytes) {
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        StandardOutput.printValue(new StandardOutput(stream, charset, false), bytes);
        return ByteString.copyFrom(stream.toByteArray());
    }

    /** Armeria's client rejects responses of more than 10 MiB unless it is configured otherwise. */
    @Test
    void largeResponsesAreRead() throws Exception {
        String value = "x".repeat(1_000_000);
        try (TestCluster cluster = new TestCluster(folder, 1)) {
            String endpoints = "--endpoints=" + cluster.endpoint(0);
            for (int i = 0; i < 11; i++) {
                succeeds("put", endpoints, "big/" + i, value);
            }
            succeeds("get", endpoints, "big/", "--prefix", "--print-value-only");
            assertThat(out.toString().lines().filter(value::equals)).hasSize(11);
        }
    }

    @Test
    void membersAreChangedByNameAndId() throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 2);
                ServerSocket third = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String endpoints = "--endpoints=" + cluster.endpoint(0) + "," + cluster.endpoint(1);
            String thirdUrl = "http://127.0.0.1:" + third.getLocalPort();
            cluster.awaitClientUrls();
            succeeds("transfer", endpoints, "n1");
            succeeds("member", "add", endpoints, "n3", "--peer-url", thirdUrl);
            assertThat(out.toString())
                    .containsPattern(
                            "Member n3 \\([0-9a-f]+\\) has been added; it votes when it has caught up. Save this as")
                    .contains("  jangada server --config n3.yaml", "n3=" + thirdUrl)
                    .contains("n1=" + cluster.peerUrl(0), "listen-peer-urls: " + thirdUrl);
            succeeds("member", "list", endpoints);
            assertThat(out.toString())
                    .containsPattern("n1 +leader +" + cluster.peerUrl(0) + " +http://" + cluster.endpoint(0) + "\\R")
                    .containsPattern("n2 +voter +" + cluster.peerUrl(1) + " +http://" + cluster.endpoint(1) + "\\R")
                    .containsPattern(" n3 +learner, will vote +" + thirdUrl + " +-\\R");
            succeeds("member", "remove", endpoints, "n3");
            succeeds("member", "demote", endpoints, "n2");
            Matcher demoted = Pattern.compile("Member n2 \\(([0-9a-f]+)\\) is a learner now\\.")
                    .matcher(out.toString());
            assertThat(demoted.find()).isTrue();
            succeeds("member", "promote", endpoints, demoted.group(1));
            assertThat(out.toString())
                    .contains("Member n2 (" + demoted.group(1) + ") is a voter now.")
                    .containsPattern("Member n3 \\([0-9a-f]+\\) has been removed\\.");
            assertThat(run("member", "remove", endpoints, "n3")).isEqualTo(ExitCode.FAILED);
            assertThat(err.toString()).contains("The cluster has no member 'n3'. Its members are ");
            succeeds("member", "list", endpoints, "-w", "json");
            assertThat(out.toString())
                    .containsPattern("\\{\"ID\":\\d+,\"name\":\"n1\",\"peerURLs\":\\[\"" + cluster.peerUrl(0) + "\"],");
        }
    }

    @Test
    void leadershipIsTransferredByName() throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 2)) {
            String both = "--endpoints=" + cluster.endpoint(0) + "," + cluster.endpoint(1);
            cluster.awaitClientUrls();
            succeeds("status", both);
            succeeds("transfer", both, "n2");
            succeeds("transfer", both, "n2");
            assertThat(out.toString()).containsPattern("(n2 \\([0-9a-f]+\\) is the leader now\\.\\R){2}");
            assertThat(run("transfer", "--endpoints=" + cluster.endpoint(0))).isEqualTo(ExitCode.FAILED);
            assertThat(err.toString()).contains("not leader", "Name the leader, or all members, with --endpoints");
        }
    }

    @Test
    void aBackupIsSavedVerifiedAndRestored() throws Exception {
        String file = folder.resolve("backup").toString();
        String data = folder.resolve("n1").toString();
        try (TestCluster cluster = new TestCluster(folder, 2)) {
            String endpoints = "--endpoints=" + freeAddress() + "," + cluster.endpoint(0);
            for (int i = 0; i < 3; i++) {
                succeeds("put", endpoints, "key-" + i, "value");
            }
            succeeds("snapshot", "save", endpoints, file);
            assertThat(out.toString()).containsPattern("Saved revision 4 with 3 keys, [0-9]+ bytes, in ");
            assertThat(run("snapshot", "save", endpoints, file)).isEqualTo(ExitCode.FAILED);
            assertThat(err.toString()).contains("--overwrite");
            succeeds("snapshot", "save", endpoints, "--overwrite", "-w", "json", file);
            cluster.stop(1);
            assertThat(run("snapshot", "save", endpoints, "--timeout", "300", file + "2"))
                    .isEqualTo(ExitCode.FAILED);
            assertThat(err.toString()).contains("No endpoint can execute the request", "use --serializable");
            succeeds("snapshot", "save", endpoints, "--serializable", file + "2");
        }
        succeeds("snapshot", "status", file);
        assertThat(out.toString())
                .containsPattern("revision +4\\R +keys +3\\R +size +[0-9]+ bytes\\R +hash +[0-9a-f]+\\R")
                .containsPattern("member [0-9a-f]+ of cluster");
        succeeds("snapshot", "status", "-w", "json", file);
        assertThat(out.toString()).containsPattern("\"hash\":[0-9]+,\"revision\":4,\"totalKey\":3,\"totalSize\":");
        String members = "n1=http://127.0.0.1:1,n2=http://127.0.0.1:2";
        String[] restore = {
            "snapshot", "restore", file, "--data-dir", data, "--name", "n1", "--initial-cluster", members
        };
        succeeds(restore);
        assertThat(out.toString()).containsPattern("Restored revision 4 with 3 keys into .*: member n1 \\(");
        assertThat(run(restore)).isEqualTo(ExitCode.CANNOT_START);
        assertThat(err.toString()).contains("MEMBER, raft");
        String nothing = folder.resolve("nothing").toString();
        assertThat(run("snapshot", "status", nothing)).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains(nothing);
    }

    @Test
    void theNextEndpointIsTriedIfNoServerIsAtTheFirst() throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 1)) {
            String endpoints = "--endpoints=" + freeAddress() + "," + cluster.endpoint(0);
            succeeds("put", endpoints, "a", "1");
            assertThat(run("status", endpoints)).isEqualTo(ExitCode.FAILED);
            assertThat(out.toString()).contains("no server there").contains("leader");
        }
    }

    @Test
    void withoutAServerTheMessageNamesASolution() throws IOException {
        String address = freeAddress();
        for (String command : new String[] {"get", "del"}) {
            assertThat(run(command, "--endpoints", address, "a")).isEqualTo(ExitCode.UNREACHABLE);
        }
        assertThat(run("put", "--endpoints", address, "a", "b")).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(run("status", "--endpoints", address)).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(err.toString().lines())
                .hasSize(4)
                .allMatch(line -> line.contains("Cannot reach a server at " + address + ". Start the server"));
    }

    /** A web server answers the request and closes the connection. */
    @Test
    void anotherProgramAtThePortIsReported() throws Exception {
        try (ServerSocket web = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread answering = new Thread(() -> answerAsAWebServer(web));
            answering.start();
            assertThat(run("get", "--endpoints", "127.0.0.1:" + web.getLocalPort(), "a"))
                    .isEqualTo(ExitCode.UNREACHABLE);
            answering.join();
        }
        assertThat(err.toString()).contains("does not speak HTTP/2 without TLS; if it uses TLS, write https://");
    }

    private static void answerAsAWebServer(ServerSocket web) {
        try (Socket client = web.accept()) {
            assertThat(client.getInputStream().read()).isPositive();
            client.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            // Closing with unread input resets the connection, and the client may then miss the answer.
            client.shutdownOutput();
            client.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void wrongCommandLinesAreReportedBriefly() {
        assertThat(run("gte", "a")).isEqualTo(ExitCode.USAGE);
        assertThat(run("get")).isEqualTo(ExitCode.USAGE);
        assertThat(run("get", "--perfix", "a")).isEqualTo(ExitCode.USAGE);
        assertThat(run("get", "a", "b", "--prefix")).isEqualTo(ExitCode.USAGE);
        assertThat(run("get", "--endpoints", "nonsense", "a")).isEqualTo(ExitCode.USAGE);
        assertThat(run("get", "--timeout", "soon", "a")).isEqualTo(ExitCode.USAGE);
        assertThat(run("put", "cl\uFFFD\uFFFD", "x")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString())
                .contains("Unknown command: 'gte'; did you mean 'get'?")
                .contains("Missing required parameter: 'KEY'")
                .contains("Unknown option: '--perfix'; did you mean '--prefix'?")
                .contains("Cannot use --endpoints: 'nonsense' is not an endpoint like 127.0.0.1:2379")
                .contains("Cannot read the argument 'cl\uFFFD\uFFFD'")
                .contains("Try 'jangada get --help'.");
        assertThat(err.toString().lines().count()).isLessThan(25);
    }

    private void succeeds(String... arguments) {
        terminal.succeeds(arguments);
    }

    private int run(String... arguments) {
        return terminal.run(arguments);
    }

    private static String freeAddress() throws IOException {
        return "127.0.0.1:" + FreePorts.next();
    }
}
