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
            // Editors on Windows start a file with a byte order mark.
            return requireNotEmpty(Objects.requireNonNullElse(line, "").replaceFirst("^\\uFEFF", ""));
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

    static String requireNotEmpty(String password) {
        if (password.isEmpty()) {
            throw new ConfigException("The password is empty. Give one, or add the user with --no-password.");
        }
        return password;
    }
}
