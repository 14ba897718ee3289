package io.jangada.labs;

/** A part of the labs, named as in the 2024 edition. */
public enum LabPart {
    /** Leader election. */
    ELECTION("3A"),
    /** Log replication. */
    LOG("3B"),
    /** Persistence. */
    PERSISTENCE("3C"),
    /** Log compaction. */
    SNAPSHOTS("3D"),
    /** Key-value service without snapshots. */
    KV("4A"),
    /** Key-value service with snapshots. */
    KV_SNAPSHOTS("4B");

    private final String label;

    LabPart(String label) {
        this.label = label;
    }

    /** Returns the name in the course, for example {@code 3B}. */
    public String label() {
        return label;
    }
}
