package io.jangada.kv;

import static io.jangada.kv.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseGrantRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that alarms are part of the replicated state. */
class AlarmsTest {
    private static final Alarm NO_SPACE = new Alarm(-1, Alarm.Type.NOSPACE, "the quota is 5 bytes");
    private static final Alarm CORRUPT = new Alarm(7, Alarm.Type.CORRUPT, "");

    @Test
    void anAlarmIsRaisedOnceAndDisarmedOnce() {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            assertThat(apply(store, new AlarmChangeRequest(true, CORRUPT))).isTrue();
            assertThat(apply(store, new AlarmChangeRequest(true, NO_SPACE))).isTrue();
            assertThat(apply(store, new AlarmChangeRequest(true, new Alarm(-1, Alarm.Type.NOSPACE, "other"))))
                    .isFalse();
            assertThat(store.alarms()).containsExactly(NO_SPACE, CORRUPT);
            assertThat(apply(store, new AlarmChangeRequest(false, new Alarm(7, Alarm.Type.NOSPACE, ""))))
                    .isFalse();
            assertThat(apply(store, new AlarmChangeRequest(false, new Alarm(-1, Alarm.Type.NOSPACE, ""))))
                    .isTrue();
            assertThat(store.alarms()).containsExactly(CORRUPT);
            assertThat(store.revision()).isEqualTo(1);
        }
    }

    @Test
    void restartsAndSnapshotsKeepAlarms(@TempDir Path folder) throws IOException {
        try (KeyValueStore disk = KeyValueStore.onDisk(folder);
                KeyValueStore other = KeyValueStore.inMemory()) {
            apply(disk, put("a", "1"));
            apply(disk, new AlarmChangeRequest(true, NO_SPACE));
            apply(other, new AlarmChangeRequest(true, CORRUPT));
            other.restore(disk.lastApplied(), 1, new ByteArrayInputStream(SnapshotTest.snapshot(disk)));
            assertThat(other.alarms()).containsExactly(NO_SPACE);
            assertThat(other.stateHash()).isEqualTo(disk.stateHash());
        }
        try (KeyValueStore disk = KeyValueStore.onDisk(folder)) {
            assertThat(disk.alarms()).containsExactly(NO_SPACE);
        }
    }

    /** Older program versions must reject a store with alarms, but must be able to read one without. */
    @Test
    void theFormatRisesWithTheFirstAlarmAndNeverFalls() {
        Engine engine = new MemoryEngine();
        try (KeyValueStore store = KeyValueStore.open(engine)) {
            apply(store, new AlarmChangeRequest(false, NO_SPACE));
            assertThat(format(engine)).isEqualTo(1);
            apply(store, new LeaseGrantRequest(1, 5));
            assertThat(format(engine)).isEqualTo(2);
            apply(store, new AlarmChangeRequest(true, NO_SPACE));
            apply(store, new LeaseGrantRequest(2, 5));
            assertThat(format(engine)).isEqualTo(3);
        }
    }

    private static int format(Engine engine) {
        try (Snapshot state = engine.snapshot()) {
            byte[] record = state.get(new byte[] {4});
            return record == null ? 0 : record[0];
        }
    }

    private static boolean apply(KeyValueStore store, KvRequest request) {
        long index = store.lastApplied() + 1;
        KvResponse response = store.apply(index, 1, KvCommands.encode(request));
        store.batchApplied(index, 1);
        return response instanceof KvResponse.AlarmChange change && change.changed();
    }
}
