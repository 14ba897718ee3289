package io.jangada.storage.shared;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.storage.format.GroupTable;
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
}
