package io.jangada.transport;

import io.jangada.api.ProtectedBuilder;
import io.jangada.transport.tls.Port;
import io.jangada.transport.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Creates the files for {@link ProtectedBuilder#secret}, as {@code jangada secret} does. Only their owner can read
 * them. Each method fails if its file exists.
 */
public final class Secrets {
    private Secrets() {}

    /** Creates the secret of the members, which also serves clients and administrators. */
    public static void create(Path file) throws IOException {
        SecretFile.create(file);
    }

    /** Derives a secret that is valid only for remote clients from that of the members. */
    public static void deriveForClients(Path members, Path file) throws IOException {
        SecretFile.derive(members, Port.CLIENTS, file);
    }

    /** Derives a secret that is valid only for the admin port from that of the members. */
    public static void deriveForAdministrators(Path members, Path file) throws IOException {
        SecretFile.derive(members, Port.ADMIN, file);
    }
}
