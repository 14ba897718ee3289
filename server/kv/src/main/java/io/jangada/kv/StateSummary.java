package io.jangada.kv;

import io.jangada.kv.mvcc.Meta;
import io.jangada.kv.mvcc.StateReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.BiConsumer;

/**
 * A summary of a snapshot, read without a store.
 *
 * @param appliedIndex the index of the last log entry that changed the state
 * @param appliedTerm the term of that entry, or a lower bound if an older program version wrote the snapshot
 * @param revision the revision of the last change
 * @param compactRevision the oldest revision that can be read; −1 before the first compaction
 * @param keys the number of keys that have a value
 * @param members the voters of its cluster in the form of {@code initial-cluster}; empty if they are unknown
 */
public record StateSummary(
        long appliedIndex, long appliedTerm, long revision, long compactRevision, long keys, String members) {

    /** Creates the summary of a state with unknown members. */
    public StateSummary(long appliedIndex, long appliedTerm, long revision, long compactRevision, long keys) {
        this(appliedIndex, appliedTerm, revision, compactRevision, keys, "");
    }

    /**
     * Reads the stream to its end.
     *
     * @throws IOException if the stream is not a valid snapshot; the message says why
     */
    public static StateSummary read(InputStream state) throws IOException {
        return read(state, (key, value) -> {});
    }

    /** Reads the stream to its end, and passes key and value of each of its records to the receiver. */
    public static StateSummary read(InputStream state, BiConsumer<byte[], byte[]> receiver) throws IOException {
        StateReader.Contents contents = StateReader.check(state, receiver);
        Meta meta = contents.meta();
        return new StateSummary(
                meta.appliedIndex(),
                meta.appliedTerm(),
                meta.revision(),
                meta.compactRevision(),
                contents.keys(),
                contents.members());
    }
}
