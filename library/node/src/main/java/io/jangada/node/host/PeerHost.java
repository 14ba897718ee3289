package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Another host, as its heartbeats describe it. A late heartbeat can bring an outdated table; the acknowledgement then
 * makes the host send the current one again. Thread-safe.
 */
final class PeerHost {
    /** After a pause of this process, the heartbeats that wait in the socket get this many intervals to arrive. */
    private static final int MIN_MISSED = 3;

    /** A table waits one interval for its acknowledgement for this many rows. After that, it counts as lost. */
    private static final int ROWS_PER_WAIT = 250;

    private final HeartbeatArrivals arrivals = new HeartbeatArrivals();

    private final NodeId id;
    private final Consumer<GroupId> changed;
    /** Empty while the host is silent. */
    private final RowTable table;

    private volatile HostRow hostRow = HostRow.ABSENT;
    private volatile int leaders;

    private volatile long heardAtNanos;
    private volatile long version;
    private long acknowledged;
    private long sentVersion;
    /** The number of intervals for which the sent table still delays the next one. */
    private int waits;

    /** True if the latest heartbeat named a table that has not arrived. */
    private boolean stale;

    private int missed;
    /** True if a heartbeat or other bytes have arrived since the last heartbeat was sent. */
    private boolean answers;
    /** True if such a heartbeat had a table or an unknown version. */
    private boolean awaitsAnswer;

    /** @param changed gets each group whose row has changed */
    PeerHost(NodeId id, Consumer<GroupId> changed) {
        this.id = id;
        this.changed = changed;
        this.table = new RowTable(id);
    }

    NodeId id() {
        return id;
    }

    HeartbeatArrivals arrivals() {
        return arrivals;
    }

    /** Returns null if the host is silent or does not run the group. */
    @Nullable
    GroupRow row(GroupId group) {
        return table.rows().get(group.value());
    }

    /** Returns the number of intervals for which a missing acknowledgement can delay the next table of the host. */
    int tableWaits() {
        return table.rows().size() / ROWS_PER_WAIT;
    }

    LeaderPolicy policy() {
        return hostRow.policy();
    }

    long lagNanos() {
        return hostRow.lagNanos();
    }

    /** Returns the number of groups that the host leads. */
    int leaders() {
        return leaders;
    }

    /** Returns the groups that the host runs without a leader. */
    Set<GroupId> withoutLeader() {
        return table.withoutLeader();
    }

    /** Returns the version of this host's table that the other host has. */
    synchronized long acknowledged() {
        return acknowledged;
    }

    /** Returns whether the host has one of these versions of this host's table. */
    synchronized boolean hasAcknowledged(long fromVersion, long toVersion) {
        return fromVersion <= acknowledged && acknowledged <= toVersion;
    }

    long heardAtNanos() {
        return heardAtNanos;
    }

    synchronized void received(HostHeartbeat heartbeat, long nowNanos) {
        answers = true;
        arrivals.heartbeatArrived(nowNanos);
        acknowledged = heartbeat.acknowledged();
        Map<Long, GroupRow> sent = heartbeat.table();
        awaitsAnswer |= sent != null || heartbeat.version() != version;
        stale = sent == null && heartbeat.version() != version;
        if (!stale) {
            heardAtNanos = nowNanos;
            missed = 0;
        }
        if (sent != null && heartbeat.version() != version) {
            update(heartbeat.version(), sent, true);
        }
    }

    /** Applies changed rows if they continue the known table. Otherwise they count as a heartbeat without a table. */
    synchronized void received(Notice.Rows changes, NodeId self, long nowNanos) {
        if (changes.base() <= version && version < changes.version()) {
            heardAtNanos = nowNanos;
            update(changes.version(), RowTable.changesIn(changes), false);
        }
        awaitsAnswer = true;
        received(new HostHeartbeat(id, self, changes.version(), changes.acknowledged(), null), nowNanos);
    }

    /** Keeps the table while other bytes of the host arrive, because its heartbeats wait after them. */
    synchronized void sends(long intervalNanos, long nowNanos) {
        answers = true;
        arrivals.bytesArrived(intervalNanos, nowNanos);
        if (version != 0 && !stale) {
            heardAtNanos = nowNanos;
            missed = 0;
        }
    }

    /** Discards the table if the host is silent. Called once for each heartbeat interval. */
    synchronized void expire(long timeoutNanos, long nowNanos) {
        if (version != 0 && ++missed >= MIN_MISSED && nowNanos - heardAtNanos >= timeoutNanos) {
            endWait();
            update(0, Map.of(), true);
        }
    }

    synchronized boolean awaitsAnswer() {
        return awaitsAnswer;
    }

    synchronized boolean isSilent() {
        return version == 0;
    }

    private void update(long newVersion, Map<Long, GroupRow> sent, boolean complete) {
        HostRow previousRow = hostRow;
        Map<Long, GroupRow> next = new HashMap<>(sent);
        version = newVersion;
        hostRow = HostRow.takeFrom(next);
        if (complete) {
            table.rows().keySet().forEach(group -> next.putIfAbsent(group, RowTable.REMOVED));
        }
        next.entrySet().removeIf(row -> !table.put(row.getKey(), row.getValue().term() < 0 ? null : row.getValue()));
        leaders = (complete ? table.leaders() : 0) + hostRow.otherLeaders();
        if (!hostRow.equals(previousRow)) {
            changed.accept(HostHeartbeats.GROUP);
        }
        next.keySet().forEach(group -> changed.accept(new GroupId(group)));
    }

    /** Ends the wait for the sent table, because its acknowledgement may never arrive. */
    synchronized void endWait() {
        waits = 0;
    }

    /**
     * Returns the next heartbeat for this host. A silent host gets no table, because it may never answer. Only one
     * large table is in flight: a backlog of tables would delay all votes beyond their timeout.
     */
    synchronized HostHeartbeat next(NodeId self, NodeId host, long ownVersion, Supplier<Map<Long, GroupRow>> ownTable) {
        waits = acknowledged == sentVersion ? 0 : Math.max(0, waits - 1);
        boolean needsTable = waits == 0 && (answers || version != 0) && acknowledged != ownVersion;
        Map<Long, GroupRow> rows = needsTable ? ownTable.get() : null;
        sentVersion = waits == 0 ? ownVersion : sentVersion;
        waits = rows == null ? waits : rows.size() / ROWS_PER_WAIT;
        answers = false;
        awaitsAnswer = false;
        return new HostHeartbeat(self, host, sentVersion, version, rows);
    }
}
