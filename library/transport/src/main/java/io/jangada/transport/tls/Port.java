package io.jangada.transport.tls;

import io.jangada.api.Protection;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.address.SocketPath;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The kinds of ports. The callers of each kind have their own key, which is derived from the secret of the members. */
public enum Port {
    PEERS("member", "connections between nodes"),
    CLIENTS("client", "remote clients"),
    ADMIN("admin", "administration");

    /** The name of the callers, in files and in the derivation of their key. */
    final String role;

    /** The connections, for messages. */
    final String use;

    Port(String role, String use) {
        this.role = role;
        this.use = use;
    }

    /**
     * Opens the secret for a server or a caller of this port. Returns null for plain text.
     *
     * @param addresses the addresses to listen on, or to connect to
     * @throws IOException if the secret cannot be used, or if an address needs one
     */
    public @Nullable TlsSetup open(Protection settings, boolean serves, Iterable<InetSocketAddress> addresses)
            throws IOException {
        for (InetSocketAddress address : addresses) {
            if (serves) {
                requireProtected(settings, address);
            } else if (!settings.isExplicit() && !isLocal(address)) {
                throw new IOException(missingSecretOfCaller(address));
            }
        }
        Path file = settings.secret();
        if (file != null) {
            return TlsSetup.ofSecret(WatchedCredentials.start(
                    use, new TlsFiles(file, file, null, null), found -> SecretFile.parse(found.key(), this, serves)));
        }
        return settings.insecure() ? null : TlsSetup.of(SecretFile.parse(SecretFile.ofUser(), this, serves), true);
    }

    /** Fails if these settings have only the secret of the user, and other machines can have this address. */
    public void requireProtected(Protection settings, InetSocketAddress address) throws IOException {
        if (!settings.isExplicit() && !isLocal(address)) {
            throw new IOException("""
                    Cannot use %s for %s without protection: it is no loopback address, so anyone who reaches it could \
                    read and change all data. Create one secret, copy it to all members, and add it to the builder:
                        openssl rand -base64 32 > jangada.secret    (or: jangada secret create jangada.secret)
                        .secret(Path.of("jangada.secret"))          (in Spring: jangada.secret=jangada.secret)
                    While members or clients run without it, as in release 0.7.0, also add:
                        .acceptPlainText()                          (in Spring: jangada.accept-plain-text=true)
                    To use certificates instead, call tls(). To use no protection, call insecure()\
                    """.formatted(AddressText.of(address), use));
        }
    }

    private String missingSecretOfCaller(InetSocketAddress address) {
        String problem = "Cannot connect to " + AddressText.of(address) + " without a secret: it is not known as a"
                + " loopback address. Derive one with 'jangada secret " + role + " MEMBERS FILE', and ";
        return this == ADMIN
                ? problem + "pass it to --secret or withSecret(). For a server in plain text, as in release 0.7.0, use"
                        + " --insecure or insecure()"
                : problem + "add .secret(Path.of(\"FILE\")) to the builder (in Spring: jangada.secret=FILE). While"
                        + " servers run without it, as in release 0.7.0, also add .acceptPlainText(). To use"
                        + " certificates instead, call tls(). To use no protection, call insecure()";
    }

    /** Returns whether only this machine can reach an address. Looks up a host name. */
    public static boolean isLocal(InetSocketAddress address) {
        try {
            return SocketPath.of(address) != null
                    || Arrays.stream(InetAddress.getAllByName(address.getHostString()))
                            .allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
