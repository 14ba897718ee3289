package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.core.message.GroupRow;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The rows of one host by the id of their group. One thread at a time changes them; any thread reads them. */
final class RowTable {
    /** Stands for a row that has left the table. */
    static final GroupRow REMOVED = new GroupRow(0, false, -1, NodeId.NONE);

    private final NodeId host;
    private final Map<Long, GroupRow> rows = new ConcurrentHashMap<>();
    private final Set<GroupId> withoutLeader = ConcurrentHashMap.newKeySet();
    private int leaders;

    RowTable(NodeId host) {
        this.host = host;
    }

    static List<Notice.Rows.Row> toNotice(Map<Long, GroupRow> changes) {
        List<Notice.Rows.Row> list = new ArrayList<>();
        changes.forEach((group, row) ->
                list.add(new Notice.Rows.Row(group, row.identity(), row.committed(), row.term(), row.leader())));
        return list;
    }

    static Map<Long, GroupRow> changesIn(Notice.Rows notice) {
        Map<Long, GroupRow> changes = new HashMap<>();
        notice.rows()
                .forEach(row -> changes.put(
                        row.group(), new GroupRow(row.identity(), row.committed(), row.term(), row.leader())));
        return changes;
    }

    /** Sets a row, or removes it if it is null. Returns whether that is a change. */
    boolean put(long group, @Nullable GroupRow row) {
        GroupRow previous = row == null ? rows.remove(group) : rows.put(group, row);
        leaders += (leads(row) ? 1 : 0) - (leads(previous) ? 1 : 0);
        if (row != null && row.leader().isNone()) {
            withoutLeader.add(new GroupId(group));
        } else {
            withoutLeader.remove(new GroupId(group));
        }
        return !Objects.equals(row, previous);
    }

    boolean leads(@Nullable GroupRow row) {
        return row != null && row.leader().equals(host);
    }

    Map<Long, GroupRow> rows() {
        return rows;
    }

    /** Returns the groups that the host runs without a leader. */
    Set<GroupId> withoutLeader() {
        return withoutLeader;
    }

    /** Returns the number of groups that the host leads. Only for the changing thread. */
    int leaders() {
        return leaders;
    }
}
