package io.jangada.cli.dev;

import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.LocalAddress;
import io.jangada.server.config.Setting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names, URLs and folders of the three nodes of a local cluster.
 *
 * @param secure whether the nodes use TLS for clients and between each other
 * @param options further flags for all nodes
 */
public record DevLayout(Path folder, List<Node> nodes, boolean secure, List<String> options) {
    private static final int[] STANDARD_PORTS = {2379, 22379, 32379};

    /**
     * One node.
     *
     * @param client the URL for clients
     * @param peer the URL for the other nodes
     * @param data the data folder
     * @param log the file with the output of the process
     */
    public record Node(String name, HttpUrl client, HttpUrl peer, Path data, Path log) {}

    /** Returns a layout with the ports of etcd's local cluster: 2379, 22379 and 32379 for clients. */
    public static DevLayout standard(Path folder) {
        return of(folder, STANDARD_PORTS, false);
    }

    /** Returns a layout with the client ports P, P+10 and P+20. */
    public static DevLayout fromBasePort(Path folder, int basePort) {
        return of(folder, new int[] {basePort, basePort + 10, basePort + 20}, false);
    }

    /** Returns the same layout for nodes with TLS. */
    public DevLayout withTls() {
        int[] ports = nodes.stream().mapToInt(node -> node.client().port()).toArray();
        return new DevLayout(folder, of(folder, ports, true).nodes(), true, options);
    }

    /** Returns the same layout for nodes with this election timeout. */
    public DevLayout withElectionTimeout(int millis) {
        return with(Setting.ELECTION_TIMEOUT, Integer.toString(millis));
    }

    /** Returns the same layout for nodes with an archive in the cluster's folder. */
    public DevLayout withArchive() {
        return with(Setting.BACKUP_URL, archiveUrl()).with(Setting.BACKUP_INTERVAL, "2s");
    }

    String archiveUrl() {
        return "file:" + folder.resolve("backup").toAbsolutePath().normalize();
    }

    private DevLayout with(Setting setting, String value) {
        return new DevLayout(
                folder,
                nodes,
                secure,
                Stream.concat(options.stream(), Stream.of(setting.flag(), value))
                        .toList());
    }

    /** Returns a layout in which each peer port is one above the client port. */
    private static DevLayout of(Path folder, int[] clientPorts, boolean secure) {
        String host = LocalAddress.loopback();
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < clientPorts.length; i++) {
            String name = "n" + (i + 1);
            Path home = folder.resolve(name);
            nodes.add(new Node(
                    name,
                    new HttpUrl(secure, host, clientPorts[i]),
                    new HttpUrl(secure, host, clientPorts[i] + 1),
                    home.resolve("data"),
                    home.resolve("log").resolve("node.log")));
        }
        return new DevLayout(folder, List.copyOf(nodes), secure, List.of());
    }

    /** Returns the client addresses of all nodes, as {@code --endpoints} expects them. */
    public String endpoints() {
        return nodes.stream()
                .map(node -> secure ? node.client().toString() : node.client().authority())
                .collect(Collectors.joining(","));
    }

    /** Returns whether {@code jangada} connects to this cluster without {@code --endpoints}. */
    public boolean hasStandardPorts() {
        return Arrays.equals(
                nodes.stream().mapToInt(node -> node.client().port()).toArray(), STANDARD_PORTS);
    }

    /** Returns the options for the certificates with which clients connect; empty without TLS. */
    public List<String> clientTlsOptions() {
        return secure ? certificates().clientOptions() : List.of();
    }

    DevCertificates certificates() {
        return new DevCertificates(folder.resolve("certs"));
    }

    /** Returns the flags of the server process of this node. */
    List<String> flags(Node self) {
        List<String> flags = new ArrayList<>(List.of(
                Setting.NAME.flag(),
                self.name(),
                Setting.DATA_DIR.flag(),
                self.data().toAbsolutePath().toString(),
                Setting.LISTEN_CLIENT_URLS.flag(),
                self.client().toString(),
                Setting.LISTEN_PEER_URLS.flag(),
                self.peer().toString(),
                Setting.INITIAL_CLUSTER.flag(),
                nodes.stream().map(node -> node.name() + "=" + node.peer()).collect(Collectors.joining(",")),
                Setting.INITIAL_CLUSTER_TOKEN.flag(),
                "jangada-dev"));
        flags.addAll(options);
        if (secure) {
            flags.addAll(certificates().serverFlags(self.name()));
        }
        return flags;
    }
}
