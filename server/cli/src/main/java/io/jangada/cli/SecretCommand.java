package io.jangada.cli;

import io.jangada.transport.Secrets;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code jangada secret}: creates the files for {@code secret-file}, and for the builders of the library. */
@Command(name = "secret", description = "Creates the secrets of servers, and of programs that use the library.")
final class SecretCommand extends CommandGroup {
    private static final String MEMBERS = "The secret of the members.";
    private static final String FILE = "The new file, which only this user can read.";

    @Command(name = "create", mixinStandardHelpOptions = true, description = "Creates the secret of the members.")
    int create(@Parameters(paramLabel = "FILE", description = FILE) Path file) {
        return CertsCommand.create(() -> {
            Secrets.create(file);
            out().println("Created " + file + ". Copy it to all members.");
        });
    }

    @Command(
            name = "client",
            mixinStandardHelpOptions = true,
            description = "Derives a secret that is valid only for remote clients.")
    int client(
            @Parameters(paramLabel = "MEMBERS", description = MEMBERS) Path members,
            @Parameters(paramLabel = "FILE", description = FILE) Path file) {
        return CertsCommand.create(() -> {
            Secrets.deriveForClients(members, file);
            out().println("Created " + file + " for remote clients.");
        });
    }

    @Command(
            name = "admin",
            mixinStandardHelpOptions = true,
            description = "Derives a secret that is valid only for 'jangada group' and 'jangada host'.")
    int admin(
            @Parameters(paramLabel = "MEMBERS", description = MEMBERS) Path members,
            @Parameters(paramLabel = "FILE", description = FILE) Path file) {
        return CertsCommand.create(() -> {
            Secrets.deriveForAdministrators(members, file);
            out().println("Created " + file + " for administrators.");
        });
    }
}
