package io.jangada.core.model;

/** The free space on the disk of a node. */
public enum SpaceLevel {
    /** More than the reserve. */
    AMPLE,
    /** Less than the reserve: a leader accepts only commands that free space. */
    SCARCE,
    /** Less than half of the reserve: a follower, too, accepts only commands that free space. */
    EXHAUSTED
}
