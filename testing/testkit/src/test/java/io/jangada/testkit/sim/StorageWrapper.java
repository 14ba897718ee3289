package io.jangada.testkit.sim;

import io.jangada.api.StorageSpace;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogState;
import io.jangada.core.step.WriteBatch;
import java.io.IOException;
import java.util.List;

/** Forwards all calls to a log. Subclasses override methods to inject bugs. */
abstract class StorageWrapper implements Storage {
    private final Storage real;

    StorageWrapper(Storage real) {
        this.real = real;
    }

    @Override
    public LogState recovered() {
        return real.recovered();
    }

    @Override
    public void write(WriteBatch batch) throws IOException {
        real.write(batch);
    }

    @Override
    public boolean writeCheckpoint(long commitIndex) throws IOException {
        return real.writeCheckpoint(commitIndex);
    }

    @Override
    public long recoveredCommitIndex() {
        return real.recoveredCommitIndex();
    }

    @Override
    public void sync() throws IOException {
        real.sync();
    }

    @Override
    public List<Entry> read(long fromIndex, long toIndex, int maxBytes) throws IOException {
        return real.read(fromIndex, toIndex, maxBytes);
    }

    @Override
    public StorageSpace space() {
        return real.space();
    }

    @Override
    public void close() throws IOException {
        real.close();
    }
}
