package io.jangada.server.cluster;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.InitialMember;
import io.jangada.server.config.ServerConfig;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the peer URLs of the membership by those of the settings, if {@code members-moved} is set. Members whose
 * addresses have all changed can then elect a leader, and store the new addresses. Their ids and incarnations still
 * identify them, so a wrong address cannot give a server another member's vote.
 */
public record MovedMembers(ServerConfig config) {
    private static final Logger LOG = LoggerFactory.getLogger(MovedMembers.class);

    /** Returns the peer URLs of the member with this name and these URLs in the membership. */
    public List<HttpUrl> peerUrls(String name, List<HttpUrl> stored) {
        return config.members().stream()
                .filter(member -> config.membersMoved() && member.name().equals(name))
                .map(InitialMember::peerUrls)
                .findFirst()
                .orElse(stored);
    }

    /** Returns whether the membership has a peer URL of this server for the member. */
    public boolean isReachable(NodeId self, Membership membership) {
        return hasOwn(Member.of(self, membership).peerUrls());
    }

    /** Returns whether the settings of this server have one of these peer URLs. */
    boolean hasOwn(List<HttpUrl> urls) {
        return urls.stream()
                .anyMatch(url -> url.hasAddressOf(config.advertisePeerUrl())
                        || config.listenPeerUrls().stream().anyMatch(url::hasAddressOf));
    }

    /** Logs the remedies if the other members look for this server at an address that its settings lack. */
    public void warnIfUnreachable(NodeId self, Membership membership) {
        List<HttpUrl> stored = Member.of(self, membership).peerUrls();
        boolean reached = isReachable(self, membership);
        if (!reached && !stored.isEmpty() && membership.members().size() > 1 && !config.membersMoved()) {
            LOG.warn(
                    "the other members connect to {}, but the peer URL of this member is {}. If only this member has"
                            + " moved, run 'etcdctl member update'. If a majority has moved, start all members with"
                            + " their new URLs in --initial-cluster and with --members-moved. That keeps all data,"
                            + " unlike 'jangada recover'",
                    stored.get(0),
                    config.advertisePeerUrl());
        }
    }
}
