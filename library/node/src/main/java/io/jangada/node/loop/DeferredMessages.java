package io.jangada.node.loop;

import io.jangada.core.internal.Invariants;
import io.jangada.core.message.Message;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/**
 * The messages that wait for the disk. Each is sent only after the writes that it depends on are durable, for example a
 * vote after the term and the vote.
 */
final class DeferredMessages {

    private record Deferred(long afterSequence, long order, Message message) implements Comparable<Deferred> {
        @Override
        public int compareTo(Deferred other) {
            int bySequence = Long.compare(afterSequence, other.afterSequence);
            return bySequence != 0 ? bySequence : Long.compare(order, other.order);
        }
    }

    /**
     * The limit that keeps a hanging disk from filling the memory. Further messages are dropped, which the protocol
     * handles like any lost message.
     */
    static final int MAX_WAITING = 1 << 16;

    private final PriorityQueue<Deferred> waiting = new PriorityQueue<>(1);
    private final Consumer<Message> send;
    private long persistedSequence;
    private long order;

    DeferredMessages(Consumer<Message> send) {
        this.send = send;
    }

    /** Sends the message at once if the writes that it depends on are durable, and otherwise keeps it. */
    void add(Message message, long afterSequence) {
        if (afterSequence <= persistedSequence) {
            send.accept(message);
        } else if (waiting.size() < MAX_WAITING) {
            waiting.add(new Deferred(afterSequence, order++, message));
        }
    }

    /** Sends the messages that depend only on writes up to this sequence number. */
    void persisted(long sequence) {
        Invariants.require(sequence >= persistedSequence, "the journal reports its writes out of order");
        persistedSequence = sequence;
        for (Deferred next = waiting.peek();
                next != null && next.afterSequence <= persistedSequence;
                next = waiting.peek()) {
            waiting.remove();
            send.accept(next.message);
        }
    }

    /** Drops all messages: after a failed write, the node must not send them. */
    void clear() {
        waiting.clear();
    }
}
