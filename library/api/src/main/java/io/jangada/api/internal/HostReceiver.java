package io.jangada.api.internal;

import io.jangada.api.spi.MessageReceiver;
import org.jspecify.annotations.Nullable;

/** Marks the receiver of a host's heartbeats. Its group id does not, because a node without a host can have that id. */
public interface HostReceiver extends MessageReceiver {

    /** Returns whether this receiver has the mark, or forwards to one that has it. */
    static boolean isHost(@Nullable MessageReceiver receiver) {
        return receiver instanceof ForwardingReceiver outer ? isHost(outer.receiver) : receiver instanceof HostReceiver;
    }
}
