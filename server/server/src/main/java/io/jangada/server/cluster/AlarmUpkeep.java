package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.server.cluster.Writes.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether an alarm must be raised or disarmed.
 *
 * <ul>
 *   <li>The leader raises NOSPACE when its store exceeds the quota, and disarms it when there is space again. The store
 *       of a follower can be larger, but that member may fail.
 *   <li>The leader does the same while the index outgrows a voter that the quorum needs.
 *   <li>The leader disarms the alarms of removed members.
 *   <li>A member with corrupt data ends its watches and transfers its leadership, because a leader sends its data to
 *       new members.
 * </ul>
 *
 * <p>Alarms that a client has raised stay until a client disarms them.
 */
public final class AlarmUpkeep {
    private static final Logger LOG = LoggerFactory.getLogger(AlarmUpkeep.class);

    private static final Duration LIMIT = Duration.ofSeconds(3);

    private final RaftNode<?> node;
    private final KeyValueStore store;
    private final ClusterView clusterView;
    private final ClusterRequests<KvResponse> requests;
    private final MembershipRequests membership;
    private final ActiveAlarms alarms;
    private final ScheduledExecutorService timer;
    private final LongSupplier quota;
    private final Writes writes;
    private final Consumer<Boolean> quotaListener;
    private final Runnable endStreams;
    private boolean exceeded;
    private boolean corrupt;
    private boolean indexWasFull;
    private boolean wasTooSmall;

    /**
     * Creates the checks.
     *
     * @param quotaListener called when the store begins or ceases to exceed the quota
     * @param endStreams ends the watches of this member
     */
    public AlarmUpkeep(
            LocalMember member, ScheduledExecutorService timer, Consumer<Boolean> quotaListener, Runnable endStreams) {
        this.node = member.node();
        this.store = member.store();
        this.clusterView = member.clusterView();
        this.requests = member.requests();
        this.membership = member.membership();
        this.alarms = member.alarms();
        this.endStreams = endStreams;
        this.timer = timer;
        this.quota = member::quotaBytes;
        this.quotaListener = quotaListener;
        this.writes = member.writes();
    }

    /** Call this once per second, after the store is up to date. */
    public void check() {
        checkMembers();
        checkQuota();
        logMemory();
        checkData();
    }

    private void logMemory() {
        boolean isFull = writes.quota().isFull();
        if (isFull && !indexWasFull) {
            LOG.warn("alarm NOSPACE: {}", alarms.indexDetail());
        } else if (!isFull && indexWasFull) {
            LOG.info("alarm NOSPACE of the index has ended");
        }
        indexWasFull = isFull;
        Optional<String> shortage = writes.quota().ownShortage();
        if (shortage.isPresent() && !wasTooSmall) {
            LOG.warn("{}", shortage.get());
        }
        wasTooSmall = shortage.isPresent();
    }

    private void checkData() {
        boolean before = corrupt;
        corrupt = alarms.isCorrupt();
        if (corrupt && !before) {
            endStreams.run();
        }
        List<NodeId> voters = clusterView.currentMembership().voters();
        if (corrupt && node.status().raft().leads() && !voters.stream().allMatch(alarms::isCorrupt)) {
            membership.transfer(NodeId.NONE, requests.deadlineAfter(LIMIT), timer);
        }
    }

    private void checkMembers() {
        RaftStatus raft = node.status().raft();
        Membership members = raft.currentMembership();
        // The next leader can discard a removal that is not committed, and still get this command.
        if (raft.leads() && raft.membership().index() <= raft.commitIndex()) {
            store.alarms().stream()
                    .filter(AlarmUpkeep::isOfServer)
                    .filter(alarm -> !members.isMember(new NodeId(alarm.member())))
                    .forEach(alarm -> change(false, alarm));
        }
    }

    /** Returns whether a server has raised the alarm. The alarms of clients have no detail. */
    private static boolean isOfServer(Alarm alarm) {
        return !alarm.detail().isEmpty();
    }

    private void checkQuota() {
        long quotaBytes = quota.getAsLong();
        long used = store.sizeBytes();
        boolean isExceeded = quotaBytes > 0 && used > quotaBytes;
        if (isExceeded != exceeded) {
            exceeded = isExceeded;
            quotaListener.accept(isExceeded);
        }
        if (!node.status().raft().leads()) {
            return;
        }
        boolean isShort = isExceeded || endangersQuorum();
        if (isShort && !alarms.isQuotaExceeded()) {
            String detail = isExceeded
                    ? "the store has " + used + " bytes, more than --quota-backend-bytes " + quotaBytes
                            + ". Delete keys (jangada del) and compact (jangada compact), or raise the quota"
                    : "the quorum needs a member whose memory is nearly full. Start the voters that are down, or"
                            + " delete keys (jangada del) and compact (jangada compact)";
            change(true, new Alarm(clusterView.self().value(), Alarm.Type.NOSPACE, detail));
        } else if (!isShort) {
            store.alarms().stream()
                    .filter(alarm -> alarm.type() == Alarm.Type.NOSPACE && isOfServer(alarm))
                    .forEach(alarm -> change(false, alarm));
        }
    }

    /** Returns whether a voter with less memory would soon stop, although it takes the place of a silent one. */
    private boolean endangersQuorum() {
        Set<NodeId> silent = node.progress().stream()
                .filter(peer -> peer.unheardForNanos() > LIMIT.toNanos())
                .map(PeerProgress::node)
                .collect(Collectors.toSet());
        IndexMemory needed = new IndexMemory(clusterView
                .settings()
                .heapBytes(clusterView.self(), store.memory().heapBytes(), silent));
        return needed.heapBytes() > 0
                && needed.limitBytes() < writes.quota().limitBytes()
                && store.indexBytes() > (needed.limitBytes() + needed.ceilingBytes()) / 2;
    }

    /** Proposes a change, which the next check repeats if it fails. */
    private void change(boolean raise, Alarm alarm) {
        // A member that lags must not disarm an alarm that a client has raised meanwhile.
        requests.readBarrier(requests.deadlineAfter(LIMIT), timer)
                .thenCompose(index -> raise || store.alarms().contains(alarm)
                        ? writes.submit(new AlarmChangeRequest(raise, alarm), Kind.OWN, timer)
                        : CompletableFuture.completedFuture(null))
                .thenAccept(response -> {
                    if (response instanceof KvResponse.AlarmChange change && change.changed()) {
                        String name = clusterView.nameOf(new NodeId(alarm.member()));
                        if (raise) {
                            LOG.warn("alarm {} of {}: {}", alarm.type(), name, alarm.detail());
                        } else {
                            LOG.info("alarm {} of {} has ended", alarm.type(), name);
                        }
                    }
                });
    }
}
