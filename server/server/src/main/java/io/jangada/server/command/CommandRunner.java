package io.jangada.server.command;

import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.NearestName;
import io.jangada.server.config.OddCharacter;
import io.jangada.server.config.StartException;
import io.jangada.server.observe.SafeLines;
import java.io.OutputStreamWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;

/** Runs command lines. The server and the client commands share its error messages and exit codes. */
public final class CommandRunner {
    private CommandRunner() {}

    /** Sets how the command and its subcommands parse arguments and report errors. Add the subcommands first. */
    public static CommandLine configure(CommandLine line) {
        line.setExecutionExceptionHandler((failure, command, parsed) -> report(failure, command));
        line.setParameterExceptionHandler((wrong, arguments) -> reportUsage(wrong));
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setUsageHelpAutoWidth(true);
        return line;
    }

    /** Runs the command and ends the process with its exit code. A command whose output is incomplete fails. */
    public static void runAndExit(CommandLine line, String... arguments) {
        line.setErr(new SafeLines(new OutputStreamWriter(System.err, terminalCharset())));
        int code = run(line, arguments);
        if (line.getOut().checkError() && code == ExitCode.OK) {
            line.getErr()
                    .println("jangada: Cannot write to standard output: its reader has ended, or its disk is full."
                            + " The command has taken effect, but its output is incomplete.");
            code = ExitCode.FAILED;
        }
        ServerEndpoint.closeAll();
        System.exit(code);
    }

    /** Runs the command and returns its exit code. The lines that it prints are {@linkplain SafeLines escaped}. */
    public static int run(CommandLine line, String... arguments) {
        line.setOut(SafeLines.of(line.getOut()));
        line.setErr(SafeLines.of(line.getErr()));
        Optional<String> problem = ArgumentCheck.problem(arguments);
        if (problem.isPresent()) {
            line.getErr().println("jangada: " + problem.get());
            return ExitCode.USAGE;
        }
        try {
            return line.execute(arguments);
        } catch (Error e) {
            // Picocli handles exceptions only. Without an exit code, other threads would keep the process alive.
            return report(StartException.of("cannot run the command", e), line, ExitCode.FAILED);
        }
    }

    /** Returns the character set of the terminal. Without a locale it is unknown, and UTF-8 is the best guess. */
    public static Charset terminalCharset() {
        String name = System.getProperty(
                "stdout.encoding",
                System.getProperty("sun.stdout.encoding", System.getProperty("native.encoding", "UTF-8")));
        Charset charset = Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.UTF_8;
        return charset.equals(StandardCharsets.US_ASCII) ? StandardCharsets.UTF_8 : charset;
    }

    /**
     * Prints a failure and returns its exit code. A failure that users cannot cause is a bug and gets a stack trace.
     */
    public static int report(Exception failure, CommandLine command) {
        if (failure instanceof ConfigException invalid) {
            command.getErr().println("jangada: " + failure.getMessage());
            invalid.advice().forEach(command.getErr()::println);
            return ExitCode.USAGE;
        }
        if (failure instanceof StartException refused) {
            return report(refused, command, ExitCode.CANNOT_START);
        }
        failure.printStackTrace(command.getErr());
        return ExitCode.FAILED;
    }

    /** Prints the message, after the stack trace if the cause is an error of Java. Returns the exit code. */
    private static int report(StartException failure, CommandLine command, int exitCode) {
        if (failure.getCause() instanceof Error error) {
            error.printStackTrace(command.getErr());
        }
        String prefix = "jangada: ";
        for (String line : failure.lines()) {
            command.getErr().println(prefix + line);
            prefix = "  ";
        }
        return exitCode;
    }

    /** Prints the error, a similar name if there is one, and where to find help. The full help text would hide them. */
    private static int reportUsage(CommandLine.ParameterException wrong) {
        CommandLine command = wrong.getCommandLine();
        String problem = wrong instanceof CommandLine.UnmatchedArgumentException unmatched
                ? describe(unmatched, command)
                : wrong.getMessage();
        command.getErr().println("jangada: " + problem);
        command.getErr().println("Try '" + command.getCommandSpec().qualifiedName() + " --help'.");
        return ExitCode.USAGE;
    }

    private static String describe(CommandLine.UnmatchedArgumentException unmatched, CommandLine command) {
        String given = unmatched.getUnmatched().get(0);
        boolean option = given.startsWith("-");
        Set<String> known = option
                ? command.getCommandSpec().optionsMap().keySet()
                : command.getSubcommands().keySet();
        String kind = option ? "Unknown option" : known.isEmpty() ? "Unexpected argument" : "Unknown command";
        String hint = OddCharacter.hint(given);
        if (hint.isEmpty()) {
            hint = NearestName.of(given, known)
                    .map(name -> "; did you mean '" + name + "'?")
                    .orElse("");
        }
        return kind + ": '" + given + "'" + hint;
    }
}
