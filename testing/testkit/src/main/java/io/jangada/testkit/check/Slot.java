package io.jangada.testkit.check;

import io.jangada.core.model.Entry;

/** The term of an entry and a digest of its type and content. */
public record Slot(long term, long digest) {

    /** Returns the slot of this entry. */
    public static Slot of(Entry entry) {
        long digest = Digest.mix(Digest.of(entry.payload()), entry.type().code());
        return new Slot(entry.term(), digest);
    }

    @Override
    public String toString() {
        return "term " + term + " #" + Long.toHexString(digest >>> 40);
    }
}
