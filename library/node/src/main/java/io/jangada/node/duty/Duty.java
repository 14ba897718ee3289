package io.jangada.node.duty;

import io.jangada.api.error.RaftException;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import java.util.function.Supplier;

/**
 * Work of a node beside the protocol. {@code NodeWiring} lists all duties. Only the thread of the loop calls them, and
 * they must not block.
 *
 * <p>A duty runs in the first turn after its creation, at its deadline, after each of its notices, and after each
 * {@linkplain Turn#changed change} of the node. It can also run earlier, so it must compare the time itself.
 */
public interface Duty {

    /** The duty sleeps until a notice or a change wakes it. */
    long NEVER = Long.MAX_VALUE;

    /** The duty needs no timer, but runs with all checks of the loop, which a busy node repeats regularly. */
    long WITH_TICKS = Long.MAX_VALUE - 1;

    /** Does the due work. Returns the time of the next run, {@link #NEVER} or {@link #WITH_TICKS}. */
    default long run(Turn turn) {
        return NEVER;
    }

    /** Handles a notice of a type that {@link DutySlot#receiving} has named. */
    default void receive(NodeId from, Notice notice, Turn turn) {}

    /**
     * Handles a message that {@link DutySlot#receiving} has named: a {@code StateNotice}, or a message of the protocol
     * after its step in the core.
     */
    default void receive(Message message, Turn turn) {}

    /**
     * Handles a request of a client or an effect of the core, of a class that {@link DutySlot#receiving} has named.
     * {@link Turn#nowNanos} can be older than this call.
     */
    default void handle(Object subject, Turn turn) {}

    /** Fails the open requests, because the node has failed or is closed. It can be called repeatedly. */
    default void stopped(Supplier<RaftException> why) {}
}
