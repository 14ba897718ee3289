package io.jangada.cli.dev;

import io.jangada.api.internal.DurableFiles;
import io.jangada.cli.certs.CertificateFolder;
import io.jangada.server.config.Setting;
import io.jangada.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The folder with the certificates of a local cluster: of its authority, of each node and of one client. */
final class DevCertificates {
    private static final String CLIENT = "client";
    private static final List<String> HOSTS = List.of("localhost", "127.0.0.1", "::1");

    /** As long as the authority of {@code jangada certs}, because nothing renews them. */
    private static final Duration VALIDITY = Duration.ofDays(3_650);

    private final Path folder;

    DevCertificates(Path folder) {
        this.folder = folder;
    }

    /**
     * Creates the certificates if the folder does not exist.
     *
     * @param names the names of the nodes
     * @throws StartException if the files cannot be written
     */
    void prepare(List<String> names) {
        if (Files.exists(folder)) {
            return;
        }
        try {
            // Renamed when it is complete, so that an interrupted start leaves no folder without some of the files.
            Path part = Files.createTempDirectory(folder.toAbsolutePath().getParent(), "certs-part");
            CertificateFolder created = new CertificateFolder(part);
            created.createAuthority(VALIDITY);
            for (String name : names) {
                created.createMember(name, HOSTS, VALIDITY);
            }
            created.createClient(CLIENT, List.of(), VALIDITY);
            DurableFiles.rename(part, folder);
        } catch (IOException e) {
            throw new StartException(
                    "Cannot create the certificates in " + folder + ": " + e
                            + ". Choose another folder with --data-dir.",
                    e);
        }
    }

    /** Returns the flags of the server process of this node. */
    List<String> serverFlags(String name) {
        String certificate = file(name + ".crt").toAbsolutePath().toString();
        String key = file(name + ".key").toAbsolutePath().toString();
        String authority = file("ca.crt").toAbsolutePath().toString();
        return List.of(
                Setting.CERT_FILE.flag(),
                certificate,
                Setting.KEY_FILE.flag(),
                key,
                Setting.TRUSTED_CA_FILE.flag(),
                authority,
                Setting.PEER_CERT_FILE.flag(),
                certificate,
                Setting.PEER_KEY_FILE.flag(),
                key,
                Setting.PEER_TRUSTED_CA_FILE.flag(),
                authority);
    }

    /** Returns the options with which {@code jangada} and {@code etcdctl} connect. */
    List<String> clientOptions() {
        return List.of(
                "--cacert",
                file("ca.crt").toString(),
                "--cert",
                file(CLIENT + ".crt").toString(),
                "--key",
                file(CLIENT + ".key").toString());
    }

    private Path file(String name) {
        return folder.resolve(name);
    }
}
