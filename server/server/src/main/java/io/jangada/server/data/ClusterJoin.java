package io.jangada.server.data;

import io.jangada.api.ClusterId;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.server.cluster.ClusterSettings;
import io.jangada.server.cluster.Identity;
import io.jangada.server.cluster.Member;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.InitialMember;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.SharedValues;
import io.jangada.server.config.StartException;
import io.jangada.transport.MemberLookup;
import io.jangada.transport.PeerTls;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gets the identity of a new member from its running cluster, at the peer URLs in {@code initial-cluster}. The member
 * is the one with the peer URL of this server.
 *
 * <p>A server with an empty folder must not get the identity of a member that has run, because that member's votes and
 * entries are lost.
 */
final class ClusterJoin {
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final ServerConfig config;
    private final @Nullable PeerTls tls;
    /** The latest problem of each URL. */
    private final Map<HttpUrl, String> problems = new LinkedHashMap<>();

    /** A member as the cluster lists it. */
    private record Listed(NodeId id, String name, List<HttpUrl> peerUrls, boolean hasRun, boolean mayHaveVoted) {}

    ClusterJoin(ServerConfig config, @Nullable PeerTls tls) {
        this.config = config;
        this.tls = tls;
    }

    /**
     * Returns the identity.
     *
     * @throws StartException if no member answers, or if the cluster does not expect this server
     */
    Identity identity() {
        List<HttpUrl> peers = config.members().stream()
                .filter(member -> !member.name().equals(config.name()))
                .map(InitialMember::peerUrl)
                .toList();
        if (peers.isEmpty()) {
            throw new StartException("member '" + config.name()
                    + "' cannot join the cluster (--initial-cluster-state existing) without peer URLs of its members."
                    + " List them in --initial-cluster, as 'member add' prints it");
        }
        Identity identity = askPeerPorts(peers);
        if (identity == null) {
            throw StartException.passing("cannot join the cluster: no member has answered ("
                    + problems.entrySet().stream()
                            .map(problem -> problem.getKey() + ": " + problem.getValue())
                            .collect(Collectors.joining("; "))
                    + "). Set peer URLs of running members that have a leader in --initial-cluster");
        }
        return identity;
    }

    private @Nullable Identity askPeerPorts(List<HttpUrl> urls) {
        long untilNanos = System.nanoTime() + LEADER_LIMIT.toNanos();
        boolean reached;
        do {
            reached = false;
            for (HttpUrl url : urls) {
                try {
                    MemberLookup found = MemberLookup.ask(
                            url.unresolved(),
                            config.advertisePeerUrl().address(),
                            tls,
                            config.security().peerProtection());
                    Identity identity = findSelf(found.cluster(), listed(found.membership()));
                    requireAsStrict(found.membership());
                    return identity;
                } catch (IOException e) {
                    reached |= e instanceof SocketTimeoutException;
                    problems.put(url, String.valueOf(e.getMessage()));
                }
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        } while (reached && System.nanoTime() - untilNanos < 0);
        return null;
    }

    private void requireAsStrict(Membership membership) {
        List<Setting> weaker = new ClusterSettings(membership).weakerIn(SharedValues.of(config));
        if (!weaker.isEmpty()) {
            throw new StartException("member '" + config.name() + "' cannot join, because it would protect the data"
                    + " less than all other members. It differs from them in "
                    + weaker.stream().map(Setting::flag).collect(Collectors.joining(", "))
                    + ". Copy these settings and their files from a running member, and start it again");
        }
    }

    /** An added member is a learner until it has run. A voter may have voted before its incarnation was stored. */
    private static List<Listed> listed(Membership membership) {
        return membership.members().stream()
                .map(id -> Member.of(id, membership))
                .map(member -> new Listed(
                        member.id(),
                        member.name(),
                        member.peerUrls(),
                        membership.infoOf(member.id()).incarnation() != 0
                                || !member.clientUrls().isEmpty(),
                        membership.isVoter(member.id())))
                .toList();
    }

    private Identity findSelf(ClusterId cluster, List<Listed> members) {
        HttpUrl own = config.advertisePeerUrl();
        // During a replacement, the old voter and the new learner can have the same URL.
        Listed self = members.stream()
                .filter(member -> member.peerUrls().stream().anyMatch(own::hasAddressOf))
                .reduce((one, other) -> one.mayHaveVoted() ? other : one)
                .orElseThrow(() -> StartException.passing("the cluster has no member with the peer URL " + own
                        + " (--initial-advertise-peer-urls or --listen-peer-urls). Add it first: jangada member add "
                        + config.name() + " --peer-url " + own));
        if (!self.name().isEmpty() && !self.name().equals(config.name())) {
            throw new StartException("the cluster knows the member with the peer URL " + own + " as '" + self.name()
                    + "', but this member is '" + config.name() + "' (--name). Correct the name or the URL");
        }
        String member = "member '" + config.name() + "' (" + self.id() + ")";
        String replace = "(jangada member replace " + self.id() + " " + config.name() + " --peer-url " + own
                + "), and start it again";
        if (self.hasRun()) {
            throw new StartException(member + " has already run with another data folder. Without that folder, its"
                    + " votes and entries are lost. Replace it by a new member " + replace);
        }
        if (self.mayHaveVoted()) {
            throw new StartException(member + " is already a voter, so it may have voted with another data folder. If"
                    + " it is one of the first members and has never run, start it with --initial-cluster-state new."
                    + " Otherwise replace it by a new member " + replace);
        }
        return new Identity(cluster, self.id(), config.name(), config.clusterToken(), Membership.NONE);
    }
}
