package io.jangada.cli;

import com.google.protobuf.Message;
import io.jangada.cli.client.AdminClient;
import io.jangada.cli.client.ClusterClient;
import io.jangada.cli.client.StreamClient;
import io.jangada.cli.dev.DevLayout;
import io.jangada.cli.output.JsonOutput;
import io.jangada.cli.output.OutputFormat;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.client.ServerTrust;
import io.jangada.server.client.UserLogin;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.VersionText;
import io.jangada.server.config.ConfigException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** A command that calls a running cluster, with the options and exit codes that all of these commands share. */
@Command(
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:the operation failed: the cluster rejected it, or its outcome is unknown",
            "2:the command line is wrong",
            "3:no server can be reached; nothing was sent"
        })
abstract class ClientCommand implements Callable<Integer> {
    private static final String VARIABLE = "JANGADA_ENDPOINTS";
    private static final String USER_VARIABLE = "JANGADA_USER";
    private static final String PASSWORD_VARIABLE = "JANGADA_PASSWORD";
    private static final Duration DISK_WORK_TIMEOUT = Duration.ofHours(1);

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT",
            split = ",",
            description = "Servers, tried in this order. Default: JANGADA_ENDPOINTS, else those of 'jangada dev'.")
    private List<String> endpoints = List.of();

    @CommandLine.Mixin
    private TlsOptions tls = new TlsOptions();

    @Option(
            names = "--user",
            paramLabel = "NAME[:PASSWORD]",
            description = "User of the cluster. Default: JANGADA_USER. Without a password here, it is"
                    + " JANGADA_PASSWORD, which other users of this machine cannot see.")
    private String user = "";

    @Option(
            names = "--timeout",
            paramLabel = "MS",
            defaultValue = "5000",
            description = "Milliseconds to wait for an answer (default: ${DEFAULT-VALUE}).")
    private long timeoutMillis;

    @Option(
            names = {"-w", "--write-out"},
            paramLabel = "FORMAT",
            defaultValue = "simple",
            description = "Output format: simple or json (default: ${DEFAULT-VALUE}).")
    private OutputFormat format = OutputFormat.SIMPLE;

    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    /** Returns the endpoints to try, at least one. */
    final List<ServerEndpoint> endpoints() {
        return endpoints(endpoints.isEmpty() ? defaultEndpoints() : endpoints);
    }

    /** Returns the endpoints at these addresses, with the user, certificates and time limit of this command. */
    final List<ServerEndpoint> endpoints(List<String> texts) {
        requireAtLeastOne("--timeout", timeoutMillis);
        UserLogin login = login();
        List<ServerEndpoint> parsed = new ArrayList<>();
        ServerTrust trust = tls.trust(texts);
        for (String endpoint : texts) {
            try {
                ServerEndpoint server = ServerEndpoint.parse(endpoint.strip(), trust, Duration.ofMillis(timeoutMillis))
                        .connectingFirst();
                parsed.add(login == null ? server : server.as(login));
            } catch (IllegalArgumentException e) {
                throw new ConfigException("Cannot use --endpoints: " + e.getMessage() + ".");
            }
        }
        return parsed;
    }

    /** Returns the endpoints for a call that rewrites the store. Without {@code --timeout}, it may take an hour. */
    final List<ServerEndpoint> forDiskWork(List<ServerEndpoint> servers) {
        return spec.commandLine().getParseResult().hasMatchedOption("--timeout")
                ? servers
                : servers.stream()
                        .map(server -> server.withTimeout(DISK_WORK_TIMEOUT))
                        .toList();
    }

    private @Nullable UserLogin login() {
        String text = PasswordInput.withoutMarks(
                user.isEmpty() ? Objects.requireNonNullElse(System.getenv(USER_VARIABLE), "") : user);
        if (text.isEmpty()) {
            return null;
        }
        int colon = text.indexOf(':');
        return colon < 0
                ? new UserLogin(text, password(text))
                : new UserLogin(text.substring(0, colon), PasswordInput.withoutMarks(text.substring(colon + 1)));
    }

    private static String password(String name) {
        String variable = System.getenv(PASSWORD_VARIABLE);
        if (variable != null) {
            return PasswordInput.withoutMarks(variable);
        }
        throw new ConfigException("The password of " + name + " is missing. Set " + PASSWORD_VARIABLE + ".");
    }

    private static List<String> defaultEndpoints() {
        String variable = System.getenv(VARIABLE);
        String text = variable == null || variable.isBlank()
                ? DevLayout.standard(Path.of("")).endpoints()
                : variable;
        return List.of(text.split(",", -1));
    }

    final ClusterClient clusterClient() {
        return new ClusterClient(endpoints());
    }

    final StreamClient streamClient() {
        return new StreamClient(endpoints(), this::notice);
    }

    /** Prints a message that does not end the command. */
    final void notice(String text) {
        err().println("jangada: " + text);
    }

    final AdminClient adminClient() {
        return new AdminClient(endpoints());
    }

    final boolean isJson() {
        return format == OutputFormat.JSON;
    }

    /** Prints the response as JSON, or else the lines. Returns the exit code for success. */
    final int print(Message response, List<String> lines) {
        (isJson() ? List.of(JsonOutput.of(response)) : lines).forEach(out()::println);
        return ExitCode.OK;
    }

    /** Changes users, roles or authentication, and prints the response or the line. */
    final int changeAuth(Function<AuthGrpc.AuthBlockingStub, Message> change, String line) {
        return print(clusterClient().changeAuth(change), List.of(line));
    }

    /** Returns whether this command has an option with this name. */
    final boolean hasOption(String name) {
        return spec.findOption(name) != null;
    }

    /** Returns the values of an option as they were typed. */
    final List<String> valuesOf(String option) {
        return spec.findOption(option).originalStringValues();
    }

    final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    static void requireAtLeastOne(String option, long value) {
        requireAtLeast(option, value, 1);
    }

    static void requireAtLeast(String option, long value, long least) {
        if (value < least) {
            throw new ConfigException("Cannot use " + option + " " + value + ": it must be at least " + least + ".");
        }
    }

    /** Returns true if the positional parameter with this index was given. */
    final boolean isGiven(int position) {
        return spec.commandLine().getParseResult().hasMatchedPositional(position);
    }
}
