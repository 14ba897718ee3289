package io.jangada.server.config;

import io.jangada.transport.tls.Port;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rejects the ports at which other machines could read or change data without a credential.
 *
 * <p>A peer port needs the secret or certificates, and a client port needs TLS. Without client certificates, it also
 * {@linkplain #needUsers needs users}. They are part of the data, so each call checks that.
 */
public final class OpenPorts {
    private static final String INDENT = "    ";

    private final ConfigReader reader;
    private final ServerConfig config;

    OpenPorts(ConfigReader reader, ServerConfig config) {
        this.reader = reader;
        this.config = config;
    }

    /** Returns whether these settings admit the calls of other machines only while authentication is enabled. */
    public static boolean needUsers(Map<Setting, Settings.Given> given) {
        Settings.Given waiver = given.get(Setting.INSECURE);
        Settings.Given authorities = given.get(Setting.TRUSTED_CA_FILE);
        return (waiver == null || !ConfigReader.meansTrue(waiver.value().strip()))
                && (authorities == null || authorities.value().isBlank());
    }

    /** Fails with the steps that protect all open ports, unless {@code insecure} is set. */
    void requireProtected() {
        if (reader.isTrue(Setting.INSECURE)) {
            return;
        }
        boolean peers = isOpenToPeers(config);
        List<Setting> open = openToClients(config, true);
        if (peers || !open.isEmpty()) {
            throw reader.invalid(
                    open.isEmpty() ? Setting.LISTEN_PEER_URLS : open.get(0),
                    "it is no loopback address and does not check its callers, so anyone could change all data",
                    advice(open, peers).toArray(String[]::new));
        }
    }

    /** Returns whether {@code insecure} has an effect in a configuration. */
    static boolean existIn(ServerConfig config) {
        boolean checksClients = config.security().clients().authorities() != null;
        return isOpenToPeers(config) || !openToClients(config, checksClients).isEmpty();
    }

    private static boolean isOpenToPeers(ServerConfig config) {
        PeerTlsSettings tls = config.security().peers();
        boolean checksPeers = tls != null && (tls.files() != null || tls.secret() != null);
        // With certificates or the secret, http:// needs peer-allow-plain-text, which is a waiver of its own.
        return !checksPeers && config.listenPeerUrls().stream().anyMatch(OpenPorts::isExposed);
    }

    private static List<Setting> openToClients(ServerConfig config, boolean tlsSuffices) {
        List<Setting> open = new ArrayList<>();
        config.listeners().bySetting().forEach((setting, urls) -> {
            if (setting != Setting.LISTEN_METRICS_URLS
                    && urls.stream().anyMatch(url -> !(url.secure() && tlsSuffices) && isExposed(url))) {
                open.add(setting);
            }
        });
        return open;
    }

    private static boolean isExposed(HttpUrl url) {
        return !url.isLoopback() && !Port.isLocal(url.unresolved());
    }

    private List<String> advice(List<Setting> clients, boolean peers) {
        List<String> commands = new ArrayList<>();
        List<String> flags = new ArrayList<>();
        boolean certificates = !clients.isEmpty() && !reader.given(Setting.TRUSTED_CA_FILE);
        if (certificates) {
            commands.add("jangada certs init");
            commands.add("jangada certs add " + config.name() + " --host " + String.join(",", clientHosts()));
            commands.add("jangada certs add admin --client");
            flags.add("--cert-file certs/%1$s.crt --key-file certs/%1$s.key --trusted-ca-file certs/ca.crt"
                    .formatted(config.name()));
        }
        if (!clients.isEmpty()) {
            clients.forEach(setting -> addSecured(flags, setting));
            addSecured(flags, Setting.ADVERTISE_CLIENT_URLS);
        }
        if (peers) {
            commands.add("jangada secret create jangada.secret");
            flags.add("--secret-file jangada.secret");
            Stream.of(Setting.LISTEN_PEER_URLS, Setting.INITIAL_ADVERTISE_PEER_URLS, Setting.INITIAL_CLUSTER)
                    .forEach(setting -> addSecured(flags, setting));
        }
        List<String> lines = new ArrayList<>();
        if (!commands.isEmpty()) {
            lines.add("Create these files once for the cluster (a certificate for each member), and copy them:");
            commands.forEach(command -> lines.add(INDENT + command));
        }
        lines.add("Add or replace these settings:");
        flags.forEach(flag -> lines.add(INDENT + flag));
        if (certificates) {
            lines.add("Keep certs/ca.key off the servers. Clients such as jangada and etcdctl connect with:");
            lines.add(INDENT + "--cacert certs/ca.crt --cert certs/admin.crt --key certs/admin.key");
        }
        if (peers) {
            lines.add("In a running cluster, also set --peer-allow-plain-text until all members have the secret.");
        }
        lines.add("To run without protection, set --insecure (in a file 'insecure: true', or JANGADA_INSECURE=true).");
        return lines;
    }

    private void addSecured(List<String> flags, Setting setting) {
        if (reader.given(setting)) {
            String urls = String.join(",", ConfigReader.parts(reader.text(setting)));
            flags.add(setting.flag() + " " + urls.replaceAll("(?i)(^|[,=])(http|unix):", "$1$2s:"));
        }
    }

    /** Returns the hosts at which clients reach this server. A published port of a container is often local. */
    private Set<String> clientHosts() {
        Set<String> hosts = new LinkedHashSet<>();
        Stream.of(
                        config.advertiseClientUrls(),
                        config.listenClientUrls(),
                        config.listeners().httpUrls())
                .flatMap(List::stream)
                .map(LocalAddress::reachable)
                .filter(url -> !url.isSocket())
                .forEach(url -> hosts.add(url.bareHost()));
        hosts.addAll(List.of("localhost", "127.0.0.1"));
        return hosts;
    }
}
