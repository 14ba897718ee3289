package io.jangada.api.internal;

/** A state machine that can delay the entry {@code UPGRADE}, after which the last release cannot open the data. */
public interface UpgradeHold {
    /** Returns whether this release can still refuse the data. Thread-safe and fast. */
    boolean holdsUpgrade();
}
