package io.jangada.storage.inspect;

import io.jangada.api.GroupId;
import io.jangada.storage.format.GroupPrefix;
import io.jangada.storage.format.GroupTable;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.segment.ScannedRecord;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** Selects the records of one group among the records of a shared log, which must be passed in order. */
public final class GroupRecords implements Predicate<ScannedRecord> {
    private final GroupId group;
    /** Also has the removed replicas of the group. */
    private final Set<Long> replicas = new HashSet<>();

    public GroupRecords(GroupId group) {
        this.group = group;
    }

    @Override
    public boolean test(ScannedRecord record) {
        RecordHeader header = record.header();
        if (header.has(RecordHeader.TABLE)) {
            try {
                GroupTable.decode(header, record.body()).rows().stream()
                        .filter(row -> row.group().equals(group))
                        .forEach(row -> replicas.add(row.last().replica()));
            } catch (IllegalArgumentException e) {
                return true; // the verdict explains it
            }
        }
        return header.has(RecordHeader.GROUP)
                && replicas.contains(GroupPrefix.decode(record.body()).replica());
    }
}
