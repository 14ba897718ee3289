package io.jangada.server.cluster;

import io.jangada.api.ClusterId;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.server.config.InitialMember;
import io.jangada.server.config.ServerConfig;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The permanent identity of a server, determined at its first start.
 *
 * <p>The first members of a cluster compute their identities, so that each knows all of them without communication. The
 * identity of a member is a hash of cluster token and name; that of the cluster is a hash of the token and all names.
 * Addresses are not included, so a member can move. Members that are added later get their identity from the cluster.
 *
 * @param name the name at the latest start. A change of the name does not change the ids
 * @param initial the membership at index 0; {@link Membership#NONE} for a member that joined later
 */
public record Identity(ClusterId cluster, NodeId self, String name, String token, Membership initial) {

    /** Returns the identity of one of the first members of the configured cluster. */
    public static Identity ofFounder(ServerConfig config) {
        return ofFounder(config, "");
    }

    /**
     * Returns the identity of a member of a cluster that starts with the state of another one. It differs from all
     * identities in the other cluster.
     *
     * @param origin a description of the initial state, the same on all members; empty for a cluster that starts
     *     without data
     */
    public static Identity ofFounder(ServerConfig config, String origin) {
        String seed = origin.isEmpty() ? config.clusterToken() : config.clusterToken() + "\n" + origin;
        SortedMap<NodeId, MemberInfo> members = new TreeMap<>();
        for (InitialMember plan : config.members()) {
            NodeId id = idOf(seed, plan.name());
            MemberAddress address = new MemberAddress(plan.name(), plan.peerUrls(), List.of());
            if (members.put(id, MemberInfo.at(address.text())) != null) {
                throw new IllegalStateException("two members have the same identity " + id
                        + ", because the hashes of their names are equal. Change the name of one of them");
            }
        }
        List<String> names =
                config.members().stream().map(InitialMember::name).sorted().toList();
        return new Identity(
                new ClusterId(hash("cluster", seed, names)),
                idOf(seed, config.name()),
                config.name(),
                config.clusterToken(),
                Membership.ofVoters(members));
    }

    private static NodeId idOf(String seed, String name) {
        return NodeId.of(hash("member", seed, List.of(name)));
    }

    /** Returns the first eight bytes of the SHA-256 of the texts, each preceded by its length; never 0. */
    private static long hash(String kind, String seed, List<String> texts) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            add(digest, kind);
            add(digest, seed);
            texts.forEach(text -> add(digest, text));
            long value = ByteBuffer.wrap(digest.digest()).getLong();
            return value == 0 ? 1 : value;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    private static void add(MessageDigest digest, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        digest.update(ByteBuffer.allocate(4).putInt(bytes.length).array());
        digest.update(bytes);
    }
}
