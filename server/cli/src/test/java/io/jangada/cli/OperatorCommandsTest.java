package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.command.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands that replace etcdctl, backups in pipes, and wrong ports, with one real server. */
@Isolated("replaces System.in and System.out")
class OperatorCommandsTest {
    private final TestTerminal terminal = new TestTerminal();
    private final Path folder;
    private String endpoints = "";

    OperatorCommandsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private TestCluster start() throws Exception {
        TestCluster cluster = new TestCluster(folder, 1);
        endpoints = "--endpoints=" + cluster.endpoint(0);
        return cluster;
    }

    /** Runs a client command, checks its exit code, and returns its output followed by its errors. */
    private String run(int code, String input, String command) {
        return run(code, input.getBytes(StandardCharsets.UTF_8), (command + " " + endpoints).split(" ", -1));
    }

    private String run(int code, byte[] input, String... arguments) {
        terminal.out.getBuffer().setLength(0);
        terminal.err.getBuffer().setLength(0);
        int actual = terminal.runWithInput(input, arguments);
        assertThat(actual).as("%s: %s", List.of(arguments), terminal.err).isEqualTo(code);
        return (terminal.out.toString() + terminal.err).replace(System.lineSeparator(), "\n");
    }

    private String run(String command) {
        return run(ExitCode.OK, "", command);
    }

    @Test
    void aTransactionIsReadFromStandardInputAndItsHistoryIsCompacted() throws Exception {
        TestCluster cluster = start();
        try (cluster) {
            String input = """
                    create("a b") = "0"
                    lease("a b") != "ff"

                    put "a b" "\\xff\\n\\u00e9é"
                    put 'c d' @e

                    get c --prefix
                    del "c d" --prev-kv

                    """;
            assertThat(run(0, input, "txn")).isEqualTo("SUCCESS\n\nOK\n\nOK\n");
            assertThat(run(0, input, "txn")).isEqualTo("FAILURE\n\nc d\n@e\n\n1\nc d\n@e\n");
            assertThat(run(0, "val(\"a b\") = \"\\377\\néé\"\n\nget \"a b\"\n\n\n", "txn -i -w json"))
                    .startsWith("compares:\n")
                    .contains("\"succeeded\":true,\"responses\":[{\"Response\":{\"response_range\":", "/wrDqcOp");
            for (String request : List.of("put a", "put \"a b", "put a \"\\q\"", "get a -w json", "watch a")) {
                assertThat(run(2, "\n" + request + "\n\n\n", "txn")).contains("line 2 of the transaction");
            }
            assertThat(run(2, "mod(\"a\") > \"x\"\n\n\n\n", "txn")).contains("needs a number");
            assertThat(run(2, "\nput a 1\n", "txn")).contains("nothing was sent");
            assertThat(run("compaction 3 --physical")).isEqualTo("compacted revision 3\n");
            assertThat(run(1, "", "get a --rev 2")).contains("has been compacted", "'jangada status'");
            assertThat(run(1, "", "compact 4")).contains("future revision");
        }
    }

    @Test
    void usersAndRolesAreManaged() throws Exception {
        TestCluster cluster = start();
        try (cluster) {
            assertThat(run(1, "", "auth enable")).contains("jangada user add root");
            assertThat(run(2, "", "user add root")).contains("--interactive=false");
            assertThat(run(2, "\n", "user add root --interactive=false")).contains("password is empty");
            run("user add root --new-user-password @old");
            run("user add app --no-password");
            run("role add r");
            run("role grant-permission r readwrite --prefix a/");
            run("role grant-permission r READ x --from-key");
            run("role grant-permission r write k");
            run("user grant-role app r");
            assertThat(run("user get app")).isEqualTo("User: app\nRoles: r\n");
            assertThat(run("user get app --detail")).isEqualTo("""
                    User: app

                    Role r
                    KV Read:
                    \t[a/, a0) (prefix a/)
                    \t[x, <open ended>
                    KV Write:
                    \t[a/, a0) (prefix a/)
                    \tk
                    """);
            assertThat(run("role get r -w json")).contains("{\"permType\":2,\"key\":\"YS8=\",\"range_end\":\"YTA=\"}");
            assertThat(run("role revoke-permission r a/ --prefix"))
                    .isEqualTo("Permission of range [a/, a0) is revoked from role r\n");
            run("user revoke-role app r");
            run("role delete r");
            run("user delete app");
            assertThat(run("user list") + run("role list")).isEqualTo("root\n");
            byte[] utf16 = "new\n".getBytes(StandardCharsets.UTF_16);
            assertThat(run(2, utf16, "user", "passwd", "root", "--interactive=false", endpoints))
                    .contains("Save the file as UTF-8");
            run(0, "\uFEFFnew\r\n", "user passwd root --interactive=false");
            run("auth enable");
            assertThat(run("user get root --detail --user root:new")).contains("\t[, <open ended>");
            assertThat(run("auth status --user root:new")).startsWith("Authentication Status: true\n");
            assertThat(run("auth disable --user root:new")).isEqualTo("Authentication Disabled\n");
        }
    }

    @Test
    void backupsPassThroughPipesAndGzip() throws Exception {
        byte[] own;
        TestCluster cluster = start();
        try (cluster) {
            run("put a 1");
            run("user add app --no-password");
            own = standardOutput(new byte[0], "snapshot", "save", "-", endpoints);
        }
        String passwords =
                Files.writeString(folder.resolve("passwords"), "app:secret \n").toString();
        byte[] etcd = standardOutput(gzip(own), "snapshot", "convert", "--to=etcd", "--passwords", passwords, "-", "-");
        assertThat(terminal.err.toString()).contains("ends with a blank", etcd.length + " bytes, to standard output");
        for (byte[] backup : List.of(own, etcd)) {
            byte[] packed = gzip(backup);
            String file = Files.write(folder.resolve("backup"), packed).toString();
            assertThat(run(0, backup, "snapshot", "status", "-"))
                    .containsPattern("keys +1\n")
                    .isEqualTo(run(0, packed, "snapshot", "status", "-"));
            assertThat(run(0, new byte[0], "snapshot", "status", file)).containsPattern("keys +1\n");
            Path data = folder.resolve("restored-" + backup.length);
            String[] restore = {"snapshot", "restore", "-", "--data-dir", data.toString()};
            for (int missing : new int[] {1, packed.length / 2}) {
                assertThat(run(5, Arrays.copyOf(packed, packed.length - missing), restore))
                        .contains("damaged or incomplete");
                assertThat(data).doesNotExist();
            }
            assertThat(run(0, packed, restore)).contains("Restored revision 2 with 1 keys");
        }
        assertThat(run(1, new byte[0], "snapshot", "status", "-")).contains("standard input is empty");
    }

    private byte[] standardOutput(byte[] input, String... arguments) {
        PrintStream original = System.out;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        System.setOut(new PrintStream(bytes, false, StandardCharsets.UTF_8));
        try {
            run(0, input, arguments);
        } finally {
            System.setOut(original);
        }
        assertThat(terminal.out.toString()).isEmpty();
        return bytes.toByteArray();
    }

    private static byte[] gzip(byte[] content) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(content);
        }
        return packed.toByteArray();
    }

    @ParameterizedTest
    @CsvSource({"false, http", "false, https", "true, https", "true, http"})
    void aPeerPortIsNamedAsTheCause(boolean tls, String scheme) throws Exception {
        Path certificates = folder.resolve("certs");
        if (tls) {
            terminal.succeeds("certs", "init", "--dir=" + certificates);
            terminal.succeeds("certs", "add", "n1", "--host=127.0.0.1", "--dir=" + certificates);
        }
        try (TestCluster cluster = new TestCluster(folder, 1, tls ? certificates : null)) {
            endpoints = "--insecure-skip-tls-verify --endpoints="
                    + cluster.peerUrl(0).replaceFirst("https?", scheme);
            assertThat(run(ExitCode.UNREACHABLE, "", "put a 1"))
                    .contains("peer port")
                    .doesNotContain("ALPN", "Start the server");
        }
    }

    @Test
    void aServerThatNeverAnswersGetsNoRequest() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            endpoints = "--timeout 100 --endpoints=127.0.0.1:" + silent.getLocalPort();
            for (String command : List.of("put a 1", "status", "defrag", "watch a")) {
                assertThat(run(ExitCode.UNREACHABLE, "", command)).contains("no answer in 100 ms");
            }
        }
    }
}
