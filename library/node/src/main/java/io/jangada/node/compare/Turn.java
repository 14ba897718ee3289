package io.jangada.node.compare;

import io.jangada.core.Raft;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.StateNotice.Kind;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import io.jangada.core.model.PeerProgress;
import io.jangada.node.NodeConfig;
import io.jangada.node.request.RequestArguments;
import java.util.List;

/** The node during one turn of its loop. */
record Turn(Raft raft, LoopAccess loop, NodeConfig config, long nowNanos) {
    NodeId self() {
        return config.raft().self();
    }

    Membership members() {
        return raft.status().currentMembership();
    }

    /** Returns the time for which a member may be silent. */
    long patienceNanos() {
        return RequestArguments.nanos(config.requestTimeout());
    }

    /** Returns the time at which a question of this turn is repeated. */
    long retryAtNanos() {
        return nowNanos + config.raft().timing().electionTimeoutMinNanos() / 2;
    }

    long electionNanos() {
        return config.raft().timing().electionTimeoutMaxNanos();
    }

    static List<NodeId> withState(Membership members) {
        return members.members().stream()
                .filter(member -> !members.infoOf(member).isWitness())
                .sorted()
                .toList();
    }

    /** Returns the other members that have a state. */
    List<NodeId> peers() {
        return withState(members()).stream()
                .filter(member -> !member.equals(self()))
                .toList();
    }

    boolean isTooOld(NodeId member) {
        return raft.membersWithout(PeerFeature.DIGESTS).contains(member);
    }

    /** Returns whether this node leads, and knows that the member cannot apply a new entry soon. */
    boolean isAbsent(NodeId member) {
        return raft.progress(nowNanos).stream()
                .anyMatch(peer -> peer.node().equals(member)
                        && (peer.state() == PeerProgress.State.SNAPSHOT
                                || peer.unheardForNanos() > 2 * electionNanos()));
    }

    void send(NodeId to, Kind kind, long id, int format, long value) {
        if (!isTooOld(to)) {
            loop.send(new StateNotice(self(), to, kind, id, format, value));
        }
    }
}
