package io.jangada.testkit.conformance;

import io.jangada.api.GroupId;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Compares each received message with the sent one. The term identifies a message. Thread-safe. */
final class MessageLedger {
    private final Map<Long, Sent> sent = new HashMap<>();
    private final Set<Long> received = new HashSet<>();
    private final Set<Long> notSent = new HashSet<>();
    private long lastTerm = 1L << 40;
    private @Nullable String violation;

    private record Sent(GroupId group, Message message) {}

    /** Creates a message with a new term, and records it as sent. */
    synchronized Message record(GroupId group, LongFunction<Message> ofTerm) {
        Message message = ofTerm.apply(++lastTerm);
        sent.put(message.term(), new Sent(group, message));
        return message;
    }

    synchronized void received(NodeId node, GroupId group, Message message) {
        Sent original = sent.get(message.term());
        if (original == null) {
            violated("a message arrived that was never sent: " + message);
        } else if (!original.message().equals(message)) {
            violated(original.message() + " was changed to " + message);
        } else if (!original.group().equals(group) || !message.to().equals(node)) {
            violated(message + " of group " + original.group() + " arrived at node " + node + " in group " + group);
        }
        received.add(message.term());
        requireOneOutcome(message);
        notifyAll();
    }

    synchronized void notSent(Message message) {
        notSent.add(message.term());
        requireOneOutcome(message);
    }

    private void requireOneOutcome(Message message) {
        if (received.contains(message.term()) && notSent.contains(message.term())) {
            violated(message + " arrived, although it was reported to notSent");
        }
    }

    synchronized void violated(String description) {
        if (violation == null) {
            violation = description;
        }
    }

    /** Waits until one of the messages has arrived. Returns false if the time runs out first. */
    synchronized boolean awaitAny(List<Message> messages, long millis) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (messages.stream().noneMatch(message -> received.contains(message.term()))) {
            verify();
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return true;
    }

    synchronized void verify() {
        if (violation != null) {
            throw new AssertionError(violation);
        }
    }
}
