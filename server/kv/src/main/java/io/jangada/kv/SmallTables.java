package io.jangada.kv;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.RestoreState;
import io.jangada.kv.mvcc.AlarmTable;
import io.jangada.kv.mvcc.ApplyBatch;
import io.jangada.kv.mvcc.AuthTable;
import io.jangada.kv.mvcc.RestoreTable;
import java.util.List;

/** The parts of the state that each request needs, in memory: alarms, users, roles and permissions. Thread-safe. */
final class SmallTables {
    private volatile List<Alarm> alarms = List.of();
    private volatile AuthState auth = AuthState.EMPTY;
    private volatile RestoreState restore = RestoreState.NONE;

    /** Reads the tables of another state. Call this before readers see that state. */
    void reset(Engine engine) {
        try (Snapshot state = engine.snapshot()) {
            alarms = AlarmTable.all(state);
            auth = AuthTable.load(state);
            restore = RestoreTable.load(state);
        }
    }

    /**
     * Takes over the changes of a batch. Call this before readers see the batch: otherwise, a user could read data that
     * was written after the user lost the permission.
     */
    void update(ApplyBatch batch) {
        alarms = batch.alarms();
        auth = batch.auth();
        restore = batch.restore();
    }

    List<Alarm> alarms() {
        return alarms;
    }

    RestoreState restore() {
        return restore;
    }

    AuthState auth() {
        return auth;
    }
}
