package io.jangada.core.model;

/**
 * The properties of a snapshot (§7).
 *
 * @param index the last entry that the snapshot covers
 * @param term the term of that entry
 * @param membership the latest membership at that entry
 * @param sizeBytes the length of the content as it is sent: one stream, or a manifest followed by its files
 * @param fingerprint the checksum of the stream or of the manifest, which contains the checksums of the files.
 *     Snapshots with the same fingerprint have the same content
 * @param manifestBytes the length of the manifest; 0 if the content is one stream
 */
public record SnapshotMeta(
        long index, long term, MembershipAt membership, long sizeBytes, long fingerprint, int manifestBytes) {
    public SnapshotMeta {
        if (index < 1
                || term < 1
                || membership.index() < 0
                || membership.index() > index
                || manifestBytes < 0
                || sizeBytes < manifestBytes) {
            throw new IllegalArgumentException(
                    "not a snapshot: index " + index + ", term " + term + ", membership of index " + membership.index()
                            + ", " + sizeBytes + " bytes, " + manifestBytes + " of them a manifest");
        }
    }

    /** Creates the properties of a snapshot with one stream. */
    public SnapshotMeta(long index, long term, MembershipAt membership, long sizeBytes, long fingerprint) {
        this(index, term, membership, sizeBytes, fingerprint, 0);
    }

    /** Returns whether the content is a manifest with files. */
    public boolean inFiles() {
        return manifestBytes > 0;
    }
}
