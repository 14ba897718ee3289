package io.jangada.kv;

import io.jangada.kv.model.Bytes;
import java.util.Map;

/**
 * A position in the log at which the members compare a part of their keys.
 *
 * @param index the index of the entry
 * @param revision the revision of this node after that entry
 * @param from the first key of the part
 * @param maxBytes the size after which the part ends
 * @param hashes the hashes that members have reported so far, by the ID of the member
 */
public record StateMark(long index, long revision, Bytes from, long maxBytes, Map<Long, Long> hashes) {

    /** Copies the map. */
    public StateMark {
        hashes = Map.copyOf(hashes);
    }
}
