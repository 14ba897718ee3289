package io.jangada.core.protocol;

import io.jangada.core.RaftStatus;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Proposal;
import io.jangada.core.event.Recovered;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.replication.Notices;
import io.jangada.core.step.WriteBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Runs an election, requests and a leadership transfer in a temporary group of two cores, so that the JVM loads and
 * links the code of all roles. A follower would otherwise do that in its first election, while its group has no leader,
 * and need longer for it than for the election itself.
 */
public final class Rehearsal {
    private static final NodeId FIRST = NodeId.of(1);
    private static final NodeId SECOND = NodeId.of(2);

    private final Raft first = start(FIRST);
    private final Raft second = start(SECOND);
    private final Deque<Message> network = new ArrayDeque<>();
    private long nowNanos;

    private Rehearsal() {}

    private static Raft start(NodeId id) {
        return Raft.start(RaftConfig.of(id, Membership.ofVoters(FIRST, SECOND)), Recovered.NOTHING, id.value(), 0);
    }

    /** Runs the group, and returns the last status of its second leader. */
    public static RaftStatus run() {
        return new Rehearsal().play();
    }

    private RaftStatus play() {
        tick(first);
        step(first, new Event.Transfer(1, NodeId.NONE, 1));
        network.add(new HeartbeatRequest(FIRST, SECOND, 1, 1, 0)); // A late message of the first term.
        step(second, new Event.Propose(List.of(new Proposal(1, new byte[1]))));
        Notice commands = new Notice.Commands(second.status().term(), 2, 0, List.of(new byte[1], new byte[1]));
        network.add(Notices.encode(FIRST, SECOND, commands));
        step(first, new Event.Read(List.of(4L)));
        tick(second);
        second.progress(nowNanos);
        return second.status();
    }

    private void tick(Raft node) {
        nowNanos = node.nextDeadline();
        step(node, new Event.Tick());
    }

    /** Runs a step, and delivers messages until there are none. */
    private void step(Raft node, Event event) {
        Effects effects = new Effects();
        node.step(event, nowNanos, effects);
        carryOut(node, effects);
        for (Message next = network.poll(); next != null; next = network.poll()) {
            Raft receiver = next.to().equals(FIRST) ? first : second;
            Effects answers = new Effects();
            receiver.receive(next, nowNanos, answers);
            carryOut(receiver, answers);
        }
    }

    private void carryOut(Raft node, Effects effects) {
        network.addAll(effects.messages());
        effects.promises().forEach(promise -> network.add(promise.message()));
        WriteBatch write = effects.write();
        if (write != null) {
            Effects next = new Effects();
            node.step(new Event.Persisted(write.sequence()), nowNanos, next);
            carryOut(node, next);
        }
    }
}
