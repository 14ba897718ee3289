package io.jangada.storage.shared;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Promised;
import io.jangada.storage.format.GroupPrefix;
import io.jangada.storage.format.GroupTable;
import io.jangada.storage.format.LogSummary;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.TableRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TablePlanTest {

    /** Recovery takes a group without a row for unchanged, so a missing row would hide the loss of a vote. */
    @Test
    void aTableHasEachGroupThatHasChangedSinceItsFirstRecord() {
        Random random = new Random(1);
        TablePlan plan = new TablePlan(0, 2);
        List<ReplicaLog> replicas = new ArrayList<>();
        for (long id = 1; id <= 200; id++) {
            replicas.add(ReplicaLog.unfinished(id, new GroupId(id), id));
        }
        plan.replicas().addAll(replicas);
        int partial = 0;
        for (long sequence = 3; sequence < 1_000; sequence += 2) {
            ReplicaLog writer = replicas.get(random.nextInt(replicas.size()));
            writer.changedWith = sequence;
            plan.changed(writer);
            GroupTable.Encoded encoded = plan.next(100);
            ByteBuffer bytes = ByteBuffer.allocate(encoded.maxSize());
            encoded.write(bytes, sequence, 0, 0);
            RecordHeader header = requireNonNull(RecordHeader.decode(bytes, 0, 0));
            GroupTable table = GroupTable.decode(header, bytes.slice(RecordHeader.BYTES, header.bodyLength()));
            assertThat(table.rows())
                    .map(TableRow::group)
                    .containsAll(replicas.stream()
                            .filter(replica -> replica.changedWith >= table.from())
                            .map(ReplicaLog::group)
                            .toList());
            plan.written(encoded, sequence, 4_096, 1);
            partial += table.isComplete() ? 0 : 1;
        }
        assertThat(partial).isGreaterThan(400);
    }

    @Test
    void aSyncedRowIsEqualToOneThatIsEncodedAgain() {
        Random random = new Random(1);
        int patched = 0;
        for (int i = 0; i < 2_000; i++) {
            long replica = random.nextLong() >>> (1 + random.nextInt(63));
            long synced = random.nextLong() >>> (2 + random.nextInt(62));
            long sequence = synced + random.nextInt(200);
            int flags = List.of(0, TableRow.UNFINISHED, RecordHeader.SALVAGE, RecordHeader.UNSYNCED_TRUNCATION)
                    .get(random.nextInt(4));
            byte[] row = encode(new GroupPrefix(replica, sequence, synced), flags);

            if (TableRow.setSynced(row)) {
                patched++;
                assertThat(row)
                        .isEqualTo(encode(
                                new GroupPrefix(replica, sequence, sequence),
                                flags & ~RecordHeader.UNSYNCED_TRUNCATION));
            }
        }
        assertThat(patched).isGreaterThan(500);
    }

    private static byte[] encode(GroupPrefix last, int flags) {
        return new TableRow(last, GroupId.FIRST, 7, LogSummary.EMPTY, Promised.NOTHING, new LogPosition(0, 0), flags)
                .encode(new byte[TableRow.MAX_BYTES]);
    }
}
