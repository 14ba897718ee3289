package io.jangada.node.compare;

import io.jangada.api.StateComparison;
import io.jangada.core.message.Message;
import io.jangada.core.step.Effects;
import io.jangada.core.step.Event;
import org.jspecify.annotations.Nullable;

/** The actions of the event loop that comparisons need. Only for its thread. */
public interface LoopAccess {
    void step(Event event);

    void send(Message message);

    /** Reads a piece of a snapshot for a follower. */
    void read(Effects.ReadChunk chunk);

    /** Changes the divergence in the status. */
    void publish(@Nullable StateComparison divergence);

    void fail(String why);
}
