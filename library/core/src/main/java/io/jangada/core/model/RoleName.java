package io.jangada.core.model;

/** The role of a node in the current term. */
public enum RoleName {
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER
}
