package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.client.ClientFactory;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.SnapshotResponse;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.AuthRequest;
import io.jangada.server.config.BackupSettings;
import io.jangada.server.net.ClientBudget.Use;
import java.nio.file.Path;
import java.util.Iterator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupMemoryTest {
    private static final int ROLES = 400;
    private static final int NAME_BYTES = 30_000;

    @Test
    void theBuffersOfABackupInEtcdsFormatAreChargedUntilItEnds(@TempDir Path folder) throws InterruptedException {
        try (TestPort port = new TestPort(new BackupSettings(true, folder, 0))) {
            for (int index = 1; index <= ROLES; index++) {
                var role = new AuthRequest.AddRole(index + "r".repeat(NAME_BYTES));
                port.store().apply(index, 7, KvCommands.encode(role));
            }
            port.store().batchApplied(ROLES);

            try (ClientFactory connection = ClientFactory.builder().build()) {
                Iterator<SnapshotResponse> unread = port.client()
                        .factory(connection)
                        .build(MaintenanceGrpc.MaintenanceBlockingStub.class)
                        .snapshot(SnapshotRequest.getDefaultInstance());
                while (unread.next().getBlob().isEmpty()) {
                    // Empty messages arrive until the file starts.
                }

                assertThat(port.memory().usedBytes(Use.WORK)).isGreaterThan((long) ROLES * NAME_BYTES);
            }

            MemoryLimitsTest.awaitFree(port.memory());
        }
    }
}
