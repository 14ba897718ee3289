package io.jangada.node.request;

import io.jangada.api.error.NodeFailedException;

/**
 * The reason why a node has failed.
 *
 * @param what what failed and what the operator can do about it
 */
public record Failure(String what, Throwable cause) {
    /** Returns the failure for an error that a thread of the node could not handle. */
    public static Failure ofThread(Throwable cause) {
        return new Failure(
                "one of its threads had an error, such as a full heap. Remove the cause, and restart the process",
                cause);
    }

    /** Returns the exception with which every request to the failed node ends. */
    public NodeFailedException toException() {
        return new NodeFailedException("this node has failed: " + what + ". Cause: " + cause, cause);
    }
}
