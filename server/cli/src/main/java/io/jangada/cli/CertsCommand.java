package io.jangada.cli;

import io.jangada.api.internal.FileErrors;
import io.jangada.cli.certs.CertificateFolder;
import io.jangada.cli.client.ClientException;
import io.jangada.server.command.ExitCode;
import io.jangada.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada certs}: creates certificates for tests and small clusters. */
@Command(
        name = "certs",
        description = {
            "Creates certificates for encrypted connections, in tests and small clusters.",
            "%nKeep the file ca.key secret: it can sign certificates that all members accept.%n"
        })
final class CertsCommand extends CommandGroup {
    private static final String FOLDER = "Folder of the certificates. Default: ${DEFAULT-VALUE}";
    private static final String DAYS = "Days until the certificate expires. Default: ${DEFAULT-VALUE}";

    @Command(
            name = "init",
            mixinStandardHelpOptions = true,
            description = "Creates an authority (CA) that signs the other certificates: the files ca.crt and ca.key.")
    int init(
            @Option(names = "--dir", paramLabel = "FOLDER", defaultValue = "certs", description = FOLDER) Path folder,
            @Option(names = "--days", paramLabel = "DAYS", defaultValue = "3650", description = DAYS) int days) {
        return create(() -> {
            Path certificate = new CertificateFolder(folder).createAuthority(validity(days));
            out().println("Created " + certificate + " for all members and clients, and ca.key to sign certificates.");
        });
    }

    @Command(
            name = "add",
            mixinStandardHelpOptions = true,
            description = {
                "Creates a certificate: the files NAME.crt and NAME.key. Replaces an older one with this name.",
                "%nThe certificate of a member is valid for connections to other members and to clients. That of a"
                        + " client (--client) is not accepted as one of a member.%n"
            })
    int add(
            @Parameters(paramLabel = "NAME", description = "Name of the member (--name of its server) or client.")
                    String name,
            @Option(
                            names = "--host",
                            paramLabel = "HOST",
                            split = ",",
                            description = "Host name or IP address in the URLs of the member. Can be repeated.")
                    List<String> hosts,
            @Option(names = "--client", description = "Create the certificate of a client.") boolean client,
            @Option(names = "--shared", description = "Create one certificate for all members with these hosts.")
                    boolean shared,
            @Option(names = "--dir", paramLabel = "FOLDER", defaultValue = "certs", description = FOLDER) Path folder,
            @Option(names = "--days", paramLabel = "DAYS", defaultValue = "365", description = DAYS) int days) {
        return create(() -> {
            List<String> given = hosts == null ? List.of() : hosts;
            if (given.isEmpty() && !client) {
                throw new ConfigException("The certificate of a member needs the hosts of its URLs. Add --host HOST,"
                        + " or --client for the certificate of a client.");
            }
            if (client && shared) {
                throw new ConfigException("Cannot use --shared with --client: it is for members. Omit one of them.");
            }
            CertificateFolder certificates = new CertificateFolder(folder);
            Path certificate = client
                    ? certificates.createClient(name, given, validity(days))
                    : shared
                            ? certificates.createShared(name, given, validity(days))
                            : certificates.createMember(name, given, validity(days));
            out().println("Created " + certificate + " and " + name + ".key.");
            if (!client) {
                out().println("Start the member with https:// URLs for peers and");
                out().println();
                out().println("  --peer-cert-file " + certificate + " --peer-key-file "
                        + certificate.resolveSibling(name + ".key") + " --peer-trusted-ca-file "
                        + certificate.resolveSibling("ca.crt"));
            }
        });
    }

    private static Duration validity(int days) {
        ClientCommand.requireAtLeast("--days", days, 1);
        return Duration.ofDays(days);
    }

    /** Creates files. */
    interface Creation {
        void run() throws IOException;
    }

    static int create(Creation creation) {
        try {
            creation.run();
            return ExitCode.OK;
        } catch (IllegalArgumentException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new ClientException(
                    ClientException.Kind.FAILED, FileErrors.explained(String.valueOf(e.getMessage()), e));
        }
    }
}
