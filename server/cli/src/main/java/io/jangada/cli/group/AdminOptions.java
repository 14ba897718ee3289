package io.jangada.cli.group;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.jangada.admin.AdminException;
import io.jangada.admin.GroupAdmin;
import io.jangada.api.GroupId;
import io.jangada.api.StateComparison;
import io.jangada.cli.output.OutputFormat;
import io.jangada.cli.output.TextTable;
import io.jangada.server.command.ExitCode;
import io.jangada.server.config.ConfigException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options and the output that the commands for groups and hosts share. */
final class AdminOptions {
    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            split = ",",
            defaultValue = "${env:JANGADA_ADMIN}",
            description = "Admin servers of all hosts or nodes. Default: JANGADA_ADMIN.")
    private @Nullable List<String> endpoints;

    @Option(
            names = "--secret",
            paramLabel = "FILE",
            defaultValue = "${env:JANGADA_ADMIN_SECRET}",
            description = "Secret of the members or of an administrator. Default: JANGADA_ADMIN_SECRET.")
    private @Nullable Path secret;

    @Option(names = "--insecure", description = "Call in plain text, as servers of release 0.7.0 need it.")
    private boolean insecure;

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            defaultValue = "${env:JANGADA_ADMIN_CACERT}",
            description = "Authorities (PEM) of servers with TLS. Default: JANGADA_ADMIN_CACERT.")
    private @Nullable Path authorities;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            defaultValue = "${env:JANGADA_ADMIN_CERT}",
            description = "Certificate (PEM) of an administrator. Default: JANGADA_ADMIN_CERT.")
    private @Nullable Path certificates;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            defaultValue = "${env:JANGADA_ADMIN_KEY}",
            description = "Private key of --cert. Default: JANGADA_ADMIN_KEY.")
    private @Nullable Path key;

    @Option(
            names = "--timeout",
            paramLabel = "MS",
            defaultValue = "600000",
            description = "Milliseconds for a new replica to catch up (default: ${DEFAULT-VALUE}).")
    private long timeoutMillis;

    @Option(
            names = {"-w", "--write-out"},
            paramLabel = "FORMAT",
            defaultValue = "simple",
            description = "Output format: simple or json (default: ${DEFAULT-VALUE}).")
    private OutputFormat format = OutputFormat.SIMPLE;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    boolean help;

    @CommandLine.Spec(CommandLine.Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    private int problems;

    /** Returns the number in an id, which all logs and outputs print in hexadecimal. */
    static long id(String text) {
        if (!text.matches("\\p{XDigit}{1,16}") || text.matches("0+")) {
            throw new CommandLine.TypeConversionException(
                    "'" + text + "' is not an id. Write it in hexadecimal, as in 7 or 2a, and not 0");
        }
        return Long.parseUnsignedLong(text, 16);
    }

    /** Runs a task and returns the exit code. */
    int run(Consumer<GroupAdmin> task) {
        return finish(() -> task.accept(admin()));
    }

    /** Runs a task that may need no server, and returns the exit code. */
    int finish(Runnable task) {
        attempt(task);
        if (problems > 1) {
            spec.commandLine().getErr().println("jangada: " + problems + " problems; see above.");
        }
        return problems > 0 ? ExitCode.FAILED : ExitCode.OK;
    }

    /** Runs one of several steps, prints its failure, and returns whether it has succeeded. */
    boolean attempt(Runnable step) {
        try {
            step.run();
            return true;
        } catch (AdminException e) {
            warn(e);
            return false;
        }
    }

    boolean hasEndpoints() {
        return endpoints != null;
    }

    GroupAdmin admin() {
        if (endpoints == null || endpoints.isEmpty()) {
            throw new ConfigException("Name the admin servers of all hosts with --admin or JANGADA_ADMIN.");
        }
        try {
            GroupAdmin admin = GroupAdmin.of(
                            endpoints.stream().map(String::strip).toList())
                    .withTimeout(Duration.ofMillis(timeoutMillis));
            if (Stream.of(secret != null, insecure, key != null)
                            .filter(set -> set)
                            .count()
                    > 1) {
                throw new ConfigException("Give only one of --secret, --insecure and --key, or of their variables.");
            } else if (certificates != null && key != null && authorities != null) {
                return admin.withTls(certificates, key, authorities);
            } else if (certificates != null || key != null || authorities != null) {
                throw new ConfigException("--cert, --key and --cacert belong together. Give all or none.");
            }
            return secret != null ? admin.withSecret(secret) : insecure ? admin.insecure() : admin;
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException(e.getMessage() + ".");
        }
    }

    void announceWait() {
        spec.commandLine()
                .getErr()
                .println("Waiting up to " + timeoutMillis / 1_000
                        + " s (--timeout) for the new replica. 'jangada group list' shows its lag.");
    }

    /** Prints a failure, after which the exit code is not 0. */
    void warn(AdminException failure) {
        fail(String.valueOf(failure.getMessage()));
    }

    /** Prints the problems of groups and keeps the exit code, because a repeated rollback discards commands. */
    void checkAfterRollback(GroupAdmin admin, Predicate<GroupId> groups) {
        List<AdminException> found;
        try {
            found = admin.check(groups);
        } catch (AdminException e) {
            found = List.of(e);
        }
        found.forEach(each -> printWarning(String.valueOf(each.getMessage())));
    }

    /** Prints a warning, and keeps the exit code. */
    void printWarning(String text) {
        spec.commandLine().getErr().println("jangada: warning: " + text + ".");
    }

    void fail(String problem) {
        problems++;
        spec.commandLine().getErr().println("jangada: " + problem + ".");
    }

    /** Prints the problem of a comparison, after which the exit code is not 0. */
    void warn(GroupId group, StateComparison result, String remedy) {
        fail("In group " + group + ", " + result + remedy);
    }

    /** Prints a sentence, or one line of JSON with these names and values. */
    void print(String sentence, Object... fields) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(format == OutputFormat.JSON ? object(fields).toString() : sentence);
        out.flush();
    }

    /** Prints a table, or an array of JSON objects whose names are the headings. */
    void print(List<String> headings, List<List<Object>> rows) {
        TextTable table = new TextTable(headings.toArray(String[]::new));
        JsonArray json = new JsonArray();
        for (List<Object> row : rows) {
            table.row(row.stream()
                    .map(cell -> cell instanceof String text
                            ? text
                            : String.valueOf(cell).replaceAll("^\\[|]$| ", ""))
                    .toArray(String[]::new));
            json.add(object(IntStream.range(0, row.size())
                    .boxed()
                    .flatMap(i -> Stream.of(headings.get(i), row.get(i)))
                    .toArray()));
        }
        (format == OutputFormat.JSON ? List.of(json.toString()) : table.lines())
                .forEach(spec.commandLine().getOut()::println);
    }

    private static JsonObject object(Object... fields) {
        JsonObject object = new JsonObject();
        for (int i = 0; i < fields.length; i += 2) {
            String name = String.valueOf(fields[i]);
            if (fields[i + 1] instanceof Number number) {
                object.addProperty(name, number);
            } else if (fields[i + 1] instanceof Boolean flag) {
                object.addProperty(name, flag);
            } else if (fields[i + 1] instanceof List<?> list) {
                JsonArray texts = new JsonArray();
                list.forEach(each -> texts.add(String.valueOf(each)));
                object.add(name, texts);
            } else {
                object.addProperty(name, String.valueOf(fields[i + 1]));
            }
        }
        return object;
    }
}
