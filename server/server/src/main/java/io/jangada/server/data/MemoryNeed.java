package io.jangada.server.data;

import io.jangada.kv.mvcc.IndexMemory;
import java.util.List;

/**
 * The memory that the index of a backup needs in a server.
 *
 * @param indexBytes with the history of the backup
 * @param compactedBytes without any history
 */
public record MemoryNeed(long indexBytes, long compactedBytes) {
    /** Sums the records of a state. */
    static final class Sum {
        private long indexBytes;
        private long compactedBytes;

        void add(byte[] key, byte[] value) {
            indexBytes += IndexMemory.ofRecord(key, value, -1);
            compactedBytes += IndexMemory.ofRecord(key, value, Long.MAX_VALUE);
        }

        MemoryNeed result() {
            return new MemoryNeed(indexBytes, compactedBytes);
        }
    }

    public MemoryNeed withoutHistory() {
        return new MemoryNeed(compactedBytes, compactedBytes);
    }

    /** Returns the memory of a server that has room for this index and a quarter more. */
    public long serverBytes() {
        return IndexMemory.serverMebibytesFor(indexBytes) << 20;
    }

    /** Returns the need as the end of a sentence. */
    public String text() {
        return (serverBytes() >> 20) + " MiB for each server, with an index of " + ((indexBytes >> 20) + 1) + " MiB";
    }

    /** Returns a warning if a server with the heap of this process could not accept writes. */
    public List<String> warnings() {
        IndexMemory here = IndexMemory.ofThisProcess();
        if (indexBytes < here.limitBytes()) {
            return List.of();
        }
        return List.of("this machine gives a server too little memory for the data: it would "
                + (indexBytes > here.ceilingBytes() ? "not start" : "reject writes") + ". Start each server with "
                + IndexMemory.settingFor(indexBytes) + ", on a machine with that memory."
                + (compactedBytes < here.limitBytes() ? " Or restore without the history: omit --keep-revision." : ""));
    }
}
