package io.jangada.node.duty;

import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.event.Event;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.protocol.Raft;
import io.jangada.core.replication.Notices;
import io.jangada.node.NodeConfig;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The node, as its duties see it. Only for the thread of the loop. A duty may keep it for a later task there. */
public interface Turn {

    /** The id of a request to the core for which no client waits. */
    long NO_REQUEST = 0;

    /** A read for which no client waits. Its heartbeats bring current reports of all members. */
    Event PROBE = new Event.Read(List.of(NO_REQUEST));

    /** Returns the time at which the loop has called the duty. */
    long nowNanos();

    NodeConfig config();

    /** Returns the core, for questions. Only {@link #step} may change it. */
    Raft raft();

    /** Returns the status of the core after its latest step. */
    RaftStatus status();

    /** Runs a step of the core and carries out its effects, unless the event is null or the node has failed. */
    void step(@Nullable Event event);

    /** Sends a message at the end of the round. It can be lost. */
    void send(Message message);

    /** Passes a request or an effect to the duty that {@linkplain Duty#handle handles} its class, if there is one. */
    void passToDuty(Object subject);

    /** Wakes all duties, because something that they depend on has changed. The loop does that for a new status. */
    void changed();

    /** Makes the duties run in the next turn too, but causes no turn. */
    void watchNextTurn();

    /** Stops the node. The text continues the words "has failed, because". */
    void fail(String what, Throwable cause);

    boolean hasFailed();

    default NodeId self() {
        return status().self();
    }

    default Membership members() {
        return status().currentMembership();
    }

    default Timing timing() {
        return config().raft().timing();
    }

    /** Returns the longest election timeout. */
    default long electionNanos() {
        return timing().electionTimeoutMaxNanos();
    }

    /** Returns the time for which a member may be silent: the timeout of requests. */
    default long patienceNanos() {
        return Math.min(TimeUnit.NANOSECONDS.convert(config().requestTimeout()), Long.MAX_VALUE / 4);
    }

    /** Returns the time at which a question of this turn is repeated. */
    default long retryAtNanos() {
        return nowNanos() + timing().electionTimeoutMinNanos() / 2;
    }

    default void send(NodeId to, Notice notice) {
        send(Notices.encode(self(), to, notice));
    }
}
