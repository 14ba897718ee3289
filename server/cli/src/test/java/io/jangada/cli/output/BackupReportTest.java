package io.jangada.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ClusterId;
import io.jangada.core.model.NodeId;
import io.jangada.kv.StateSummary;
import io.jangada.server.data.BackupHeader;
import io.jangada.server.data.BackupInfo;
import io.jangada.server.data.MemoryNeed;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupReportTest {

    /** Programs read this JSON, so names, order and types of the fields must stay the same. */
    @Test
    void theJsonHasTheFieldsOfEtcdctlAndUnsignedNumbers() {
        BackupHeader header = new BackupHeader(new ClusterId(-3), NodeId.of(0x11), 20, 3, 15, 1);
        BackupInfo info = new BackupInfo(
                header,
                new StateSummary(20, 3, 15, -1, 4),
                100,
                -1,
                200,
                BackupInfo.Format.JANGADA,
                List.of(),
                new MemoryNeed(600, 600));
        assertThat(BackupReport.json(info))
                .isEqualTo("{\"hash\":18446744073709551615,\"revision\":15,\"totalKey\":4,\"totalSize\":200,"
                        + "\"compactRevision\":-1,\"raftIndex\":20,\"raftTerm\":3,\"cluster_id\":18446744073709551613,"
                        + "\"member_id\":17,\"indexBytes\":600,\"memoryBytes\":268435456}");
    }
}
