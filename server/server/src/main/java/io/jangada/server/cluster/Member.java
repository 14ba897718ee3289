package io.jangada.server.cluster;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.server.config.HttpUrl;
import java.util.List;

/**
 * One member of the cluster, as in member lists. The name is empty until the member is started for the first time.
 *
 * @param maxIndexBytes see {@link MemberAddress#maxIndexBytes}
 */
public record Member(
        NodeId id, String name, List<HttpUrl> peerUrls, List<HttpUrl> clientUrls, boolean learner, long maxIndexBytes) {

    /** Returns a member with its data from this membership. */
    public static Member of(NodeId id, Membership membership) {
        boolean learner = membership.isLearner(id);
        return MemberAddress.tryParse(membership.infoOf(id).address())
                .map(known -> new Member(
                        id, known.name(), known.peerUrls(), known.clientUrls(), learner, known.maxIndexBytes()))
                .orElseGet(() -> new Member(id, "", List.of(), List.of(), learner, 0));
    }
}
