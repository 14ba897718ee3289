package io.jangada.node.observe;

import io.jangada.api.NodeEvent;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.protocol.Raft;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The replication progress of the other members, at most one heartbeat interval old. Reports when a member stops to
 * answer this leader, and when it answers again. The loop updates it; any thread reads it.
 */
public final class PublishedProgress {
    private final Observers observers;
    /** The members that do not answer, with the time of the latest message that they have answered. */
    private final Map<NodeId, Long> silentSince = new HashMap<>();

    private volatile List<PeerProgress> latest = List.of();
    private long publishedAtNanos;

    public PublishedProgress(Observers observers) {
        this.observers = observers;
    }

    /** Returns the latest progress; empty if this node does not lead. */
    public List<PeerProgress> latest() {
        return latest;
    }

    /** Updates the progress if it is due, or if this may be the last call before an idle period. */
    public void update(Raft raft, boolean leads, boolean last, Timing timing, long nowNanos) {
        if (latest.isEmpty()
                ? leads
                : !leads || last || nowNanos - publishedAtNanos >= timing.heartbeatIntervalNanos()) {
            publishedAtNanos = nowNanos;
            latest = raft.progress(nowNanos);
            if (!silentSince.isEmpty()) {
                silentSince
                        .keySet()
                        .retainAll(latest.stream().map(PeerProgress::node).toList());
            }
            latest.forEach(member -> observe(member, timing.electionTimeoutMinNanos(), nowNanos));
        }
    }

    private void observe(PeerProgress member, long limitNanos, long nowNanos) {
        long heardAtNanos = nowNanos - member.unheardForNanos();
        Long since = silentSince.get(member.node());
        if (since == null && member.unheardForNanos() >= limitNanos) {
            silentSince.put(member.node(), heardAtNanos);
            observers.publish(new NodeEvent.ContactLost(member.node(), Duration.ofNanos(member.unheardForNanos())));
        } else if (since != null && member.unheardForNanos() < limitNanos) {
            silentSince.remove(member.node());
            observers.publish(new NodeEvent.ContactResumed(member.node(), Duration.ofNanos(heardAtNanos - since)));
        }
    }
}
