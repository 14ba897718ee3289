package io.jangada.testkit.disk;

/**
 * The state of unsynced bytes after a failed force. No later force writes them ("Can Applications Recover from fsync
 * Failures?", USENIX ATC 2020).
 */
public enum FailedForce {
    /** The bytes stay readable until the power fails, and count as clean. */
    KEEPS_PAGES,
    /** The bytes are lost at once: readers see the content of the disk. */
    DROPS_PAGES
}
