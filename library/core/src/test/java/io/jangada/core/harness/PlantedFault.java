package io.jangada.core.harness;

/** A recovery rule that a run breaks on purpose. A test must then fail, which shows that the rule is needed. */
public enum PlantedFault {
    NONE,
    /** The disk does not report which entries it has acknowledged and lost. */
    FORGETS_ACKNOWLEDGED,
    /** The disk reports every acknowledged entry as one of an unfinished write. */
    DAMAGE_LOOKS_UNFINISHED,

    /** A candidate that certainly lacks entries it has acknowledged counts its own vote. */
    COUNTS_OWN_VOTE,
    /** The disk does not store the acknowledged positions before damaged records are overwritten. */
    STORES_NO_ACKNOWLEDGED
}
