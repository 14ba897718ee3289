package io.jangada.cli;

import io.jangada.cli.certs.CertificateFolder;
import io.jangada.cli.dev.JavaCommand;
import io.jangada.server.command.CommandRunner;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.ProcessEvent;
import io.jangada.server.config.EnvironmentSource;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the common client commands, so that the JVM can store their classes in the archive for commands. The server has
 * a process of its own, because each start of a command loads all classes of the archive.
 */
public final class ClientTraining {
    private static final String HOST = "127.0.0.1";

    /** Only prevents a hang. An emulated build of an image is slow. */
    private static final long TIMEOUT_MILLIS = Duration.ofMinutes(10).toMillis();

    /** Another program can take a free port before the server does, and a slow machine can fail calls. */
    private static final int ATTEMPTS = 3;

    private static final List<String> COMMANDS =
            List.of("put key value", "get key", "get k --prefix", "del key", "status", "member list");

    private ClientTraining() {}

    /** Runs the commands. The server has its data in the folder {@code args[0]}, which should not exist. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Main.prepareCommand("get");
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            if (train(Path.of(args[0], "attempt-" + attempt))) {
                System.exit(ExitCode.OK);
            }
        }
        System.exit(ExitCode.FAILED);
    }

    private static boolean train(Path folder) throws IOException, InterruptedException {
        CertificateFolder certificates = new CertificateFolder(folder.resolve("certs"));
        Path authority = certificates.createAuthority(Duration.ofDays(2));
        Path certificate = certificates.createMember("a", List.of(HOST), Duration.ofDays(1));
        Path key = certificate.resolveSibling("a.key");
        List<String> addresses = freeAddresses();
        String plain = "http://" + addresses.get(0);
        String secure = "https://" + addresses.get(1);
        List<String> command = new ArrayList<>(JavaCommand.server());
        command.addAll(List.of(
                "--data-dir=" + folder.resolve("data"),
                "--listen-client-urls=" + plain + "," + secure,
                "--listen-peer-urls=http://" + addresses.get(2),
                "--cert-file=" + certificate,
                "--key-file=" + key,
                "--trusted-ca-file=" + authority,
                "--request-timeout=" + TIMEOUT_MILLIS));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(Redirect.INHERIT);
        builder.environment().keySet().removeIf(EnvironmentSource::isSetting);
        Process server = builder.start();
        try {
            String serving = new ProcessEvent.Serving().line();
            return server.inputReader(StandardCharsets.UTF_8).lines().anyMatch(serving::equals)
                    && runCommands("--endpoints=" + plain)
                    && runCommands(
                            "--endpoints=" + secure, "--cacert=" + authority, "--cert=" + certificate, "--key=" + key);
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private static boolean runCommands(String... options) {
        for (String command : COMMANDS) {
            List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
            words.addAll(List.of(options));
            words.add("--timeout=" + TIMEOUT_MILLIS);
            String[] args = words.toArray(String[]::new);
            if (CommandRunner.run(Main.forTerminal(args), args) != ExitCode.OK) {
                return false;
            }
        }
        return true;
    }

    private static List<String> freeAddresses() throws IOException {
        InetAddress host = InetAddress.ofLiteral(HOST);
        try (ServerSocket first = new ServerSocket(0, 1, host);
                ServerSocket second = new ServerSocket(0, 1, host);
                ServerSocket third = new ServerSocket(0, 1, host)) {
            return List.of(
                    HOST + ":" + first.getLocalPort(),
                    HOST + ":" + second.getLocalPort(),
                    HOST + ":" + third.getLocalPort());
        }
    }
}
