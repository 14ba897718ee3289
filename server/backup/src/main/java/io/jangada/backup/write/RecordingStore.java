package io.jangada.backup.write;

import io.jangada.api.ForwardingStateMachine;
import io.jangada.api.StateFile;
import io.jangada.api.internal.EpochNumbering;
import io.jangada.api.spi.Clock;
import io.jangada.backup.format.ArchivedChange;
import io.jangada.core.membership.Epochs;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.RecoveryRequest;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * The state machine of a member with an archive: its store, whose changes it also records. It does not close the store.
 */
public final class RecordingStore extends ForwardingStateMachine<KvResponse> implements EpochNumbering, AutoCloseable {
    final KeyValueStore store;
    final ChangeBuffer buffer;
    final Disk disk;
    final MajorityClock clock;

    public RecordingStore(KeyValueStore store, ArchiveSettings settings) throws IOException {
        this(store, settings, RealDisk.open(settings.folder()), Clock.SYSTEM);
    }

    RecordingStore(KeyValueStore store, ArchiveSettings settings, Disk disk, Clock clock) throws IOException {
        super(store);
        this.store = store;
        this.disk = disk;
        this.clock = new MajorityClock(clock);
        this.buffer = new ChangeBuffer(settings, disk, this.clock, store.lastApplied());
    }

    @Override
    public KvResponse apply(long index, long term, byte[] command) {
        KvResponse response = store.apply(index, term, command);
        if (!(response instanceof KvResponse.Refused || response instanceof KvResponse.StateCheck)) {
            byte[] kept = response instanceof KvResponse.AuthChange
                    ? KvCommands.encode(withoutTokenKey(KvCommands.decode(command)))
                    : command;
            buffer.append(ArchivedChange.of(index, response.revision(), 0, Bytes.wrap(kept)), term);
        }
        return response;
    }

    @Override
    public long numberOfEpoch(long start) {
        return store.numberOfEpoch(start);
    }

    /** Records the epoch as a command, so that a replay raises the revision too. */
    @Override
    public void epochStarted(long index, long term, long start) {
        apply(index, term, KvCommands.encode(new RecoveryRequest.StartEpoch(start)));
    }

    /** With this key, a reader of the archive could identify as any user. A restored cluster creates another one. */
    private static KvRequest withoutTokenKey(KvRequest request) {
        if (request instanceof AuthorizedRequest authorized) {
            return new AuthorizedRequest(
                    authorized.user(), authorized.since(), authorized.token(), withoutTokenKey(authorized.request()));
        }
        if (request instanceof AuthRequest.Enable) {
            return new AuthRequest.Enable(Bytes.EMPTY);
        }
        return request instanceof AuthRequest.SetTokenKey ? new AuthRequest.SetTokenKey(Bytes.EMPTY) : request;
    }

    /** The buffer comes first, so it has every change that readers of the store see. */
    @Override
    public void batchApplied(long index, long term) {
        buffer.endBatch(index);
        store.batchApplied(index, term);
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        continueAt(index, term);
        store.restore(index, term, state);
    }

    @Override
    public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        continueAt(index, term);
        store.restoreFiles(index, term, files);
    }

    /** The snapshot at the start of an epoch has no further changes if this store has raised its revision to it. */
    private void continueAt(long index, long term) {
        if (Epochs.mayStartAt(index, term)
                && store.restoreState().epochRevision() == store.numberOfEpoch(index)
                && store.lastApplied() < index) {
            buffer.endBatch(index);
        } else {
            buffer.skipTo(index);
        }
    }

    @Override
    public void close() {
        buffer.close();
    }
}
