package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.server.cluster.Writes.Kind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether an alarm must be raised or disarmed.
 *
 * <ul>
 *   <li>Each member raises NOSPACE when its store exceeds the quota or its live data fills the index, and disarms it
 *       when there is space again.
 *   <li>The leader disarms the alarms of removed members, and NOSPACE of silent ones when their data has shrunk.
 *   <li>A member with corrupt data ends its watches and transfers its leadership, because a leader sends its data to
 *       new members.
 * </ul>
 *
 * <p>Alarms that a client has raised stay until a client disarms them.
 */
public final class AlarmUpkeep {
    private static final Logger LOG = LoggerFactory.getLogger(AlarmUpkeep.class);

    private static final Duration LIMIT = Duration.ofSeconds(3);
    private static final String INDEX_DETAIL = "the index of keys has ";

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
        checkSilentMembers();
        checkData();
    }

    /** A member that is down cannot end its alarm. It gets the deletions and compactions when it returns. */
    private void checkSilentMembers() {
        long quotaBytes = quota.getAsLong();
        for (Alarm alarm : store.alarms()) {
            boolean cured = isOfIndex(alarm)
                    ? store.liveIndexBytes() < writes.quota().limitBytes()
                    : quotaBytes > 0 && !exceeded;
            if (cured && alarm.type() == Alarm.Type.NOSPACE && isOfServer(alarm) && isSilent(alarm.member())) {
                change(false, alarm);
            }
        }
    }

    /** Only a leader knows the progress of others. */
    private boolean isSilent(long member) {
        return node.progress().stream()
                .anyMatch(peer -> peer.node().value() == member && peer.unheardForNanos() > LIMIT.toNanos());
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
        long self = clusterView.self().value();
        List<Alarm> raised = store.alarms().stream()
                .filter(alarm -> alarm.member() == self && alarm.type() == Alarm.Type.NOSPACE)
                .toList();
        long indexBytes = store.liveIndexBytes();
        boolean indexIsFull = indexBytes >= store.memory().limitBytes();
        if (!raised.isEmpty()) {
            raised.stream()
                    .filter(alarm -> isOfServer(alarm) && !(isOfIndex(alarm) ? indexIsFull : isExceeded))
                    .forEach(alarm -> change(false, alarm));
        } else if (indexIsFull) {
            String detail = INDEX_DETAIL + (indexBytes >> 20) + " MiB of memory, which is its limit. Delete keys"
                    + " (jangada del), or remove leases, users or roles. Or restart the"
                    + " members one at a time with " + IndexMemory.settingFor(indexBytes);
            change(true, new Alarm(self, Alarm.Type.NOSPACE, detail));
        } else if (isExceeded) {
            String detail = "the store has " + used + " bytes, more than --quota-backend-bytes " + quotaBytes
                    + ". Delete keys (jangada del) and compact (jangada compact), or raise the quota";
            change(true, new Alarm(self, Alarm.Type.NOSPACE, detail));
        }
    }

    /** Returns whether the alarm was raised because the index of a member fills its memory. */
    static boolean isOfIndex(Alarm alarm) {
        return alarm.type() == Alarm.Type.NOSPACE && alarm.detail().startsWith(INDEX_DETAIL);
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
