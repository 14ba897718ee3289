package io.jangada.cli;

import io.jangada.cli.output.StandardOutput;
import io.jangada.server.config.ConfigException;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Reads a new password from the terminal or from standard input. */
final class PasswordInput {
    @Option(
            names = "--interactive",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "false",
            description = "With false, read the password from the first line of standard input instead of asking.")
    private boolean interactive = true;

    String read(String user) throws IOException {
        if (!interactive) {
            String line = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
            // PowerShell writes UTF-16, whose byte order mark is no UTF-8.
            if (line != null && line.startsWith("\uFFFD\uFFFD")) {
                throw new ConfigException("The password on standard input is not UTF-8. Save the file as UTF-8.");
            }
            return requireNotEmpty(Objects.requireNonNullElse(line, ""));
        }
        Optional<Console> terminal = Optional.ofNullable(StandardOutput.isTerminal() ? System.console() : null);
        Console console = terminal.orElseThrow(() -> new ConfigException("Cannot ask for the password of " + user
                + ": there is no terminal. Use --interactive=false, and write the password to standard input."));
        String password = requireNotEmpty(ask(console, "Password of " + user + ": "));
        if (!password.equals(ask(console, "Repeat the password: "))) {
            throw new ConfigException("The passwords differ, so nothing was changed. Repeat the command.");
        }
        return password;
    }

    private static String ask(Console console, String prompt) {
        char[] typed = console.readPassword("%s", prompt);
        return typed == null ? "" : new String(typed);
    }

    /** Removes a byte order mark and a final CR, which editors add to a file, and shells keep in its text. */
    static String withoutMarks(String text) {
        return text.replaceAll("^\\x{FEFF}|\\r\\z", "");
    }

    static String requireNotEmpty(String text) {
        String password = withoutMarks(text);
        if (password.isEmpty()) {
            throw new ConfigException("The password is empty. Give one, or add the user with --no-password.");
        }
        return password;
    }
}
