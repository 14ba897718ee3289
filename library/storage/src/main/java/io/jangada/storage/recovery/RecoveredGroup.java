package io.jangada.storage.recovery;

import io.jangada.core.model.LogState;
import io.jangada.core.model.MembershipAt;
import io.jangada.storage.format.TableRow;
import io.jangada.storage.index.LogIndex;
import java.util.NavigableMap;

/**
 * The log of one group after the recovery of a shared log.
 *
 * @param memberships the membership entries by index
 */
public record RecoveredGroup(TableRow row, LogIndex index, NavigableMap<Long, MembershipAt> memberships) {
    /** Returns the log as the protocol sees it. */
    public LogState state() {
        return index.state(row.summary().hardState(), memberships, row.promised());
    }
}
