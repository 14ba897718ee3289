package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.notice.Notice.Commits.Commit;
import io.jangada.core.replication.Notices;
import io.jangada.node.thread.Outbox;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the commit notices of a round, and sends them as one message to each host. Thread-safe. */
final class CommitNotices {
    private static final Logger LOG = LoggerFactory.getLogger(CommitNotices.class);

    private final HostHeartbeats heartbeats;
    private final Transport transport;
    /** The outboxes that will send the notices. A round must not wait for the end of another one. */
    private final List<Outbox> outboxes = new ArrayList<>();

    private Map<NodeId, List<Commit>> waiting = new LinkedHashMap<>();

    CommitNotices(HostHeartbeats heartbeats, Transport transport) {
        this.heartbeats = heartbeats;
        this.transport = transport;
    }

    /** Returns false if the group must send the notice itself. */
    synchronized boolean add(GroupId group, CommitNotice notice, Outbox outbox) {
        List<Commit> commits = waiting.get(notice.to());
        if (commits == null) {
            PeerHost peer = heartbeats.peer(notice.to());
            if (peer == null || peer.isSilent()) {
                return false;
            }
            commits = new ArrayList<>();
            waiting.put(notice.to(), commits);
        }
        if (!outboxes.contains(outbox)) {
            outboxes.add(outbox);
            outbox.send(this::send);
        }
        return commits.size() < Notice.MAX_COUNT
                && commits.add(new Commit(group.value(), notice.term(), notice.commitIndex()));
    }

    private void send() {
        Map<NodeId, List<Commit>> taken;
        synchronized (this) {
            taken = waiting;
            outboxes.clear();
            waiting = new LinkedHashMap<>();
        }
        try {
            taken.forEach((host, commits) -> transport.send(
                    HostHeartbeats.GROUP, Notices.encode(heartbeats.self(), host, new Notice.Commits(commits))));
        } catch (Throwable e) {
            LOG.error("the transport of this host threw an exception. A transport must drop what it cannot send", e);
        }
    }
}
