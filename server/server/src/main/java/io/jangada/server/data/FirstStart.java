package io.jangada.server.data;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.ClusterId;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.Member;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.etcd.rpc.MemberListResponse;
import io.jangada.server.client.CallProblem;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.client.ServerTrust;
import io.jangada.server.cluster.Identity;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.PeerTlsSettings;
import io.jangada.server.config.SecuritySettings;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import io.jangada.server.config.TlsSettings;
import io.jangada.transport.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines the identity of a server. It is in the data folder after the first start. At the first start, it comes
 * from the configuration or, if the server joins a running cluster, from that cluster's members.
 */
final class FirstStart {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);
    private static final Duration ASK_LIMIT = Duration.ofSeconds(6);

    private final ServerConfig config;

    private FirstStart(ServerConfig config) {
        this.config = config;
    }

    /**
     * Returns the identity and stores it in the folder at the first start.
     *
     * @throws StartException if it cannot be determined
     */
    static Identity identity(ServerConfig config, DataFolder folder) throws IOException {
        IdentityFile file = new IdentityFile(folder.path());
        Optional<Identity> known = file.read();
        if (known.isPresent()) {
            requireSame(config, known.get());
            warnOfOtherMembers(config, known.get());
            return known.get();
        }
        boolean old = Files.exists(folder.log());
        Identity identity = config.joins() && !old ? new FirstStart(config).ask() : Identity.ofFounder(config);
        file.write(identity);
        return identity;
    }

    /** Two members with the same identity would break the cluster, so a wrong folder must be detected here. */
    private static void requireSame(ServerConfig config, Identity known) {
        if (!known.name().equals(config.name())) {
            throw new StartException("the data folder " + config.dataDir() + " (--data-dir) belongs to the member '"
                    + known.name() + "', but this member is '" + config.name()
                    + "' (--name). Use a separate folder for each member");
        }
        if (!known.token().equals(config.clusterToken())) {
            throw new StartException(
                    "the data folder " + config.dataDir() + " (--data-dir) belongs to the cluster with the token '"
                            + known.token() + "', not '" + config.clusterToken()
                            + "' (--initial-cluster-token). Use an empty folder for a new cluster");
        }
    }

    /** After the first start, the members are in the log, so changing this option has no effect. */
    private static void warnOfOtherMembers(ServerConfig config, Identity known) {
        Membership first = known.initial();
        if (config.joins() || first.isNone()) {
            return;
        }
        Membership named = Identity.ofFounder(config).initial();
        if (!addresses(named).equals(addresses(first))) {
            LOG.warn(
                    "the data folder was created for a cluster of {}, but --initial-cluster contains {}. The option"
                            + " has no effect after the first start. Change the members with 'jangada member'",
                    describe(first),
                    describe(named));
        }
    }

    /** Returns the addresses of all members. They stay the same when a cluster moves from http to https. */
    private static Map<NodeId, List<String>> addresses(Membership membership) {
        return membership.members().stream()
                .collect(Collectors.toMap(
                        node -> node, node -> io.jangada.server.cluster.Member.of(node, membership).peerUrls().stream()
                                .map(HttpUrl::authority)
                                .toList()));
    }

    private static String describe(Membership membership) {
        return membership.members().stream()
                .map(node -> ForcedRecovery.describe(io.jangada.server.cluster.Member.of(node, membership)))
                .collect(Collectors.joining(", "));
    }

    private Identity ask() {
        if (config.join().isEmpty()) {
            throw new StartException("member '" + config.name()
                    + "' cannot join the cluster (--initial-cluster-state existing) without addresses of its members."
                    + " Set client URLs of running members with --join, for example --join http://127.0.0.1:2379");
        }
        ServerTrust trust = config.join().stream().anyMatch(HttpUrl::secure) ? trust(config.security()) : null;
        List<String> problems = new ArrayList<>();
        for (HttpUrl url : config.join()) {
            try {
                MemberListResponse list = ServerEndpoint.parse(url.toString(), trust, ASK_LIMIT)
                        .cluster()
                        .memberList(MemberListRequest.newBuilder()
                                .setLinearizable(true)
                                .build());
                return findSelf(list);
            } catch (StatusRuntimeException e) {
                problems.add(url + ": " + explain(e));
            }
        }
        throw new StartException("cannot join the cluster: no member in --join has answered ("
                + String.join("; ", problems) + "). Set client URLs of running members that have a leader");
    }

    /** The certificates of a server are also valid for clients if the cluster asks clients for them. */
    private static ServerTrust trust(SecuritySettings security) {
        TlsSettings tls = security.clients();
        PeerTlsSettings peers = security.peers();
        Path authorities = tls.authorities();
        if (authorities == null && peers != null && peers.files() != null) {
            authorities = peers.files().authorities();
        }
        Path certificates = tls.certificates();
        Path key = tls.key();
        try {
            return ServerTrust.of(
                    authorities,
                    certificates == null || key == null ? null : new TlsFiles(certificates, key, null, null));
        } catch (IOException e) {
            throw new StartException("cannot join the cluster: " + e.getMessage(), e);
        }
    }

    private static String explain(StatusRuntimeException e) {
        if (CallProblem.neverSent(e)) {
            return CallProblem.unreachable(e);
        }
        Status status = e.getStatus();
        return status.getDescription() == null ? status.getCode().toString() : status.getDescription();
    }

    private Identity findSelf(MemberListResponse list) {
        String own = config.advertisePeerUrl().toString();
        Member self = list.getMembersList().stream()
                .filter(member -> member.getPeerURLsList().stream()
                        .anyMatch(url ->
                                url.endsWith("://" + config.advertisePeerUrl().authority())))
                .findFirst()
                .orElseThrow(() -> new StartException("the cluster has no member with the peer URL " + own
                        + " (--initial-advertise-peer-urls or --listen-peer-urls). Add it first: jangada member add "
                        + config.name() + " --peer-url " + own));
        if (!self.getName().isEmpty() && !self.getName().equals(config.name())) {
            throw new StartException("the cluster knows the member with the peer URL " + own + " as '" + self.getName()
                    + "', but this member is '" + config.name() + "' (--name). Correct the name or the URL");
        }
        if (self.getClientURLsCount() > 0) {
            throw new StartException("member '" + config.name() + "' ("
                    + Long.toHexString(self.getID())
                    + ") has already run with another data folder. Without that folder, its votes and entries are"
                    + " lost. Remove it (jangada member remove " + config.name()
                    + "), add it under a new name (jangada member add), and start it again");
        }
        return new Identity(
                new ClusterId(list.getHeader().getClusterId()),
                NodeId.of(self.getID()),
                config.name(),
                config.clusterToken(),
                Membership.NONE);
    }
}
