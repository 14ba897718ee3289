package io.jangada.testkit.sim.node;

import io.jangada.api.GroupId;
import io.jangada.core.message.Message;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Selects copies of the last messages of a link for the moments at which they are most easily mistaken for current
 * ones: just before the first message of their type in a later term, or just after the first one on a later connection.
 */
final class StrayCopies {
    private static final int LATEST_MESSAGES = 3;

    private record Kind(GroupId group, Class<?> type) {}

    /**
     * @param epoch grows with each new connection, and with each start of a replica, which may have returned to its
     *     host
     */
    record Sent(Message message, long term, int epoch, long atNanos) {}

    /** The latest messages of each group and type, oldest first. */
    private final Map<Kind, Deque<Sent>> byKind = new HashMap<>();

    /** Records a message, and passes the copies that it outdates to one of the actions. */
    void sent(
            GroupId group,
            Message message,
            int epoch,
            long nowNanos,
            Consumer<Sent> ofEarlierTerm,
            Consumer<Sent> ofEarlierEpoch) {
        Message content = ObservedGroups.contentOf(message);
        long term = content.term();
        Deque<Sent> latest = byKind.computeIfAbsent(new Kind(group, content.getClass()), kind -> new ArrayDeque<>());
        while (!latest.isEmpty()
                && (latest.getFirst().term() < term || latest.getFirst().epoch() != epoch)) {
            Sent previous = latest.removeFirst();
            (previous.term() < term ? ofEarlierTerm : ofEarlierEpoch).accept(previous);
        }
        if (latest.size() == LATEST_MESSAGES) {
            latest.removeFirst();
        }
        latest.addLast(new Sent(message, term, epoch, nowNanos));
    }
}
