package io.jangada.cli;

import io.jangada.server.client.ServerTrust;
import io.jangada.server.config.ConfigException;
import io.jangada.transport.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of clients for servers with TLS, with the names of etcdctl. */
final class TlsOptions {
    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            defaultValue = "${env:JANGADA_CACERT}",
            description = "Authorities (PEM) of servers with TLS. Default: JANGADA_CACERT, else those of Java.")
    private @Nullable Path authorities;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            defaultValue = "${env:JANGADA_CERT}",
            description = "Certificate (PEM) of this client. Default: JANGADA_CERT.")
    private @Nullable Path certificates;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            defaultValue = "${env:JANGADA_KEY}",
            description = "Private key of --cert. Default: JANGADA_KEY.")
    private @Nullable Path key;

    @Option(names = "--insecure-skip-tls-verify", description = "Accept all certificates of servers, for tests.")
    private boolean unverified;

    /** Returns the certificates for these endpoints, or null if they are used without TLS. */
    @Nullable
    ServerTrust trust(List<String> endpoints) {
        if ((certificates == null) != (key == null)) {
            throw new ConfigException("--cert and --key belong together. Give both or none.");
        }
        boolean secure = authorities != null
                || certificates != null
                || unverified
                || endpoints.stream().anyMatch(endpoint -> endpoint.strip().startsWith("https://"));
        if (!secure) {
            return null;
        }
        TlsFiles own = certificates == null || key == null ? null : new TlsFiles(certificates, key, null, null);
        try {
            return unverified ? ServerTrust.unverified(own) : ServerTrust.of(authorities, own);
        } catch (IOException e) {
            throw new ConfigException(e.getMessage() + ".");
        }
    }
}
