package io.jangada.node.observe;

import io.jangada.api.NodeEvent;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reports when a member stops to answer this leader, and when it answers again. Only for the thread of the loop. */
public final class MemberContacts {
    private final Observers observers;
    private long limitNanos;
    /** The members that do not answer, with the time of the latest message that they have answered. */
    private final Map<NodeId, Long> silentSince = new HashMap<>();

    /** @param limitNanos the time without answers after which the contact counts as lost */
    public MemberContacts(Observers observers, long limitNanos) {
        this.observers = observers;
        this.limitNanos = limitNanos;
    }

    /** Reports the changes of contact. The list is empty if this node does not lead. */
    public void observe(List<PeerProgress> members, long nowNanos) {
        if (!silentSince.isEmpty()) {
            silentSince
                    .keySet()
                    .retainAll(members.stream().map(PeerProgress::node).toList());
        }
        for (PeerProgress member : members) {
            long heardAtNanos = nowNanos - member.unheardForNanos();
            Long since = silentSince.get(member.node());
            if (member.unheardForNanos() >= limitNanos) {
                if (since == null) {
                    silentSince.put(member.node(), heardAtNanos);
                    observers.publish(
                            new NodeEvent.ContactLost(member.node(), Duration.ofNanos(member.unheardForNanos())));
                }
            } else if (since != null) {
                silentSince.remove(member.node());
                observers.publish(new NodeEvent.ContactResumed(member.node(), Duration.ofNanos(heardAtNanos - since)));
            }
        }
    }

    public void setLimitNanos(long value) {
        limitNanos = value;
    }
}
