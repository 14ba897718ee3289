package io.jangada.node.compare;

import io.jangada.core.message.StateNotice;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.node.duty.Turn;
import java.util.List;

/** The members whose state machines a duty can ask with a {@link StateNotice}. */
public final class StatePeers {

    private StatePeers() {}

    public static List<NodeId> withState(Membership members) {
        return members.members().stream()
                .filter(member -> !members.infoOf(member).isWitness())
                .sorted()
                .toList();
    }

    /** Returns the other members that have a state. */
    public static List<NodeId> peers(Turn turn) {
        return withState(turn.members()).stream()
                .filter(member -> !member.equals(turn.self()))
                .toList();
    }

    /** Returns whether this node leads, and knows that the member cannot apply a new entry soon. */
    static boolean isAbsent(Turn turn, NodeId member) {
        return turn.raft().progress(turn.nowNanos()).stream()
                .anyMatch(peer -> peer.node().equals(member)
                        && (peer.state() == PeerProgress.State.SNAPSHOT
                                || peer.unheardForNanos() > 2 * turn.electionNanos()));
    }

    public static void send(Turn turn, NodeId to, StateNotice.Kind kind, long id, int format, long value) {
        turn.send(new StateNotice(turn.self(), to, kind, id, format, value));
    }
}
