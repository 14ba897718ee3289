package io.jangada.core.event;

/** The reason why a request was rejected. It had no effect, so it is always safe to repeat it. */
public enum Refusal {
    /** This node is not the leader and cannot forward the request to one. */
    NOT_LEADER,
    /** A limit has been reached. */
    OVERLOADED,
    /** The disk of the node that would append the command is nearly full. */
    NO_SPACE,
    /** The command is larger than the limit. */
    TOO_LARGE,
    /** The leader is transferring leadership, or no majority has confirmed it recently. */
    NOT_NOW
}
