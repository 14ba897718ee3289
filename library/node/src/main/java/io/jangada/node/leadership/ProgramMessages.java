package io.jangada.node.leadership;

import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.Inbox;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Passes the messages of other members to the program. Only for the thread of the loop. */
public final class ProgramMessages implements Duty {
    private static final long RECEIPT_NANOS = 250_000_000;

    private final List<BiConsumer<NodeId, byte[]>> receivers = new ArrayList<>(1);
    private final Map<NodeId, Long> receiptNanos = new HashMap<>();

    /** Adds a receiver, and returns the sending side. Thread-safe. */
    public static BiConsumer<NodeId, byte[]> link(
            Supplier<ProgramMessages> duty, Inbox<?> inbox, int maxBytes, BiConsumer<NodeId, byte[]> receiver) {
        inbox.run(turn -> duty.get().receivers.add(receiver));
        return new Sender(inbox, maxBytes);
    }

    @Override
    public void receive(NodeId from, Notice notice, Turn turn) {
        if (notice instanceof Notice.Program batch && turn.members().isMember(from)) {
            receivers.forEach(receiver -> batch.messages().forEach(message -> receiver.accept(from, message)));
            if (!batch.messages().isEmpty()) {
                sendReceiptIfDue(from, turn);
            }
        }
    }

    /** The transport delays commit notices for a member that has had no response in the last second. */
    private void sendReceiptIfDue(NodeId member, Turn turn) {
        Long previous = receiptNanos.get(member);
        if (previous == null || turn.nowNanos() - previous >= RECEIPT_NANOS) {
            receiptNanos.put(member, turn.nowNanos());
            turn.send(member, new Notice.Program(List.of()));
        }
    }

    /** Joins the consecutive messages for one member that arrive before the next turn of the loop. */
    private static final class Sender implements BiConsumer<NodeId, byte[]> {
        private final Inbox<?> inbox;
        private final int maxBytes;
        private NodeId addressee = NodeId.NONE;
        private List<byte[]> batch = List.of();
        private long batchBytes;

        Sender(Inbox<?> inbox, int maxBytes) {
            this.inbox = inbox;
            this.maxBytes = maxBytes;
        }

        @Override
        public synchronized void accept(NodeId member, byte[] message) {
            batchBytes += Integer.BYTES + message.length;
            if (!member.equals(addressee) || batch.size() == Notice.MAX_COUNT || batchBytes > maxBytes) {
                List<byte[]> next = new ArrayList<>();
                addressee = member;
                batch = next;
                batchBytes = message.length;
                inbox.run(turn -> turn.send(member, new Notice.Program(closed(next))));
            }
            batch.add(message);
        }

        private synchronized List<byte[]> closed(List<byte[]> messages) {
            if (messages == batch) {
                addressee = NodeId.NONE;
                batch = List.of();
            }
            return messages;
        }
    }
}
