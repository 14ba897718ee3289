package io.jangada.testkit.sim;

/** The damage to disks in a simulation, and its effects. */
public enum Harm {
    /** A bit was inverted. */
    BIT,
    /** A sector has random bytes. */
    NOISE,
    /** A sector has zeros. */
    ZEROS,
    /** An acknowledged write was lost: the sector has its previous content. */
    LOST_WRITE,
    /** A sector cannot be read. */
    LATENT_ERROR,
    /** A write went to another sector. One sector has wrong content, and the other lacks the write. */
    MISDIRECTED_WRITE,
    /** The power failed during a write, and the sector has neither the old nor the new bytes. */
    SPOILED_WRITE,
    /** A node has found that entries are missing at the end of its log. */
    LOST_END,
    /** A node has found a gap in its log, with intact entries after it. */
    GAP,
    /** A node has found that its log begins after the newest intact snapshot. */
    LOST_BEGINNING,
    /** A node has repaired all missing data. */
    REPAIRED,
    /** The newest snapshot of a node has become unusable, and often the older ones too. */
    RUINED_SNAPSHOT
}
