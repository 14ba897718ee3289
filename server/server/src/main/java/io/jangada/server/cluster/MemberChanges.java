package io.jangada.server.cluster;

import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;

/**
 * Creates the membership changes that clients request and checks them against the current membership. Each method
 * throws {@link ServerException} if the change is not possible.
 */
public final class MemberChanges {
    private static final SecureRandom RANDOM = new SecureRandom();

    /** A member's description has the peer URLs up to twice, and also the client URLs. */
    private static final int MAX_PEER_URL_CHARS = MemberInfo.MAX_ADDRESS / 4;

    private MemberChanges() {}

    /** Returns a new random identity. */
    public static NodeId newIdentity() {
        long number = RANDOM.nextLong();
        return NodeId.of(number == 0 ? 1 : number);
    }

    /** Parses the URLs of a request. */
    public static List<HttpUrl> peerUrls(Collection<String> texts) {
        if (texts.stream().mapToLong(text -> text.length() + 1).sum() > MAX_PEER_URL_CHARS) {
            throw new ServerException(ServerError.BAD_MEMBER_URLS);
        }
        try {
            List<HttpUrl> urls =
                    texts.stream().map(HttpUrl::parseInput).distinct().toList();
            if (!urls.isEmpty()) {
                return urls;
            }
        } catch (IllegalArgumentException e) {
            throw new ServerException(ServerError.BAD_MEMBER_URLS);
        }
        throw new ServerException(ServerError.BAD_MEMBER_URLS);
    }

    public static MembershipChange addLearner(Membership now, NodeId id, MemberAddress address) {
        requireFree(now, id, address.peerUrls());
        return MembershipChange.of(new MembershipStep.AddLearner(id, MemberInfo.at(address.text())));
    }

    public static MembershipChange addVoter(Membership now, NodeId id, MemberAddress address) {
        requireFree(now, id, address.peerUrls());
        return MembershipChange.of(new MembershipStep.AddVoter(id, MemberInfo.at(address.text())));
    }

    /**
     * Adds a new voter that replaces {@code leaving} as soon as it has received the state. If it has the address of
     * {@code leaving}, that member is removed at once, because the two cannot run at the same time.
     */
    public static MembershipChange replace(Membership now, NodeId id, MemberAddress address, NodeId leaving) {
        requireMember(now, leaving);
        if (hasAnyOf(now, leaving, address.peerUrls())) {
            requireFree(now, leaving, address.peerUrls());
            return MembershipChange.of(
                    new MembershipStep.Remove(leaving), new MembershipStep.AddVoter(id, MemberInfo.at(address.text())));
        }
        requireFree(now, id, address.peerUrls());
        return MembershipChange.of(new MembershipStep.Replace(id, MemberInfo.at(address.text()), leaving));
    }

    public static MembershipChange promote(Membership now, NodeId id) {
        requireMember(now, id);
        if (!now.isLearner(id)) {
            throw new ServerException(ServerError.NOT_A_LEARNER);
        }
        return MembershipChange.of(new MembershipStep.Promote(id));
    }

    public static MembershipChange demote(Membership now, NodeId id) {
        requireMember(now, id);
        return MembershipChange.of(new MembershipStep.Demote(id));
    }

    public static MembershipChange remove(Membership now, NodeId id) {
        requireMember(now, id);
        return MembershipChange.of(new MembershipStep.Remove(id));
    }

    /** Changes the addresses at which the other members connect to a member. */
    public static MembershipChange move(Membership now, NodeId id, List<HttpUrl> peerUrls) {
        requireMember(now, id);
        requireFree(now, id, peerUrls);
        MemberAddress moved = MemberAddress.tryParse(now.infoOf(id).address())
                .map(known -> known.movedTo(peerUrls))
                .orElseGet(() -> new MemberAddress("", peerUrls, List.of()));
        return describe(now, id, moved);
    }

    /** Replaces the description of a member. Its priority and its incarnation stay. */
    public static MembershipChange describe(Membership now, NodeId id, MemberAddress address) {
        MemberInfo info = now.infoOf(id);
        return MembershipChange.of(
                new MembershipStep.Describe(id, new MemberInfo(address.text(), info.priority(), info.incarnation())));
    }

    private static void requireMember(Membership now, NodeId id) {
        if (!now.isMember(id)) {
            throw new ServerException(ServerError.MEMBER_NOT_FOUND);
        }
    }

    private static void requireFree(Membership now, NodeId id, List<HttpUrl> peerUrls) {
        for (NodeId other : now.members()) {
            if (!other.equals(id) && hasAnyOf(now, other, peerUrls)) {
                throw new ServerException(ServerError.PEER_URL_EXISTS);
            }
        }
    }

    private static boolean hasAnyOf(Membership now, NodeId member, List<HttpUrl> peerUrls) {
        return Member.of(member, now).peerUrls().stream()
                .anyMatch(url -> peerUrls.stream().anyMatch(url::hasAddressOf));
    }
}
