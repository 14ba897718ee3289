package io.jangada.node.request;

import io.jangada.api.error.NodeFailedException;

/**
 * The reason why a node has failed.
 *
 * @param what what failed and what the operator can do about it
 */
public record Failure(String what, Throwable cause) {
    /** Returns the exception with which every request to the failed node ends. */
    public NodeFailedException toException() {
        return new NodeFailedException("this node has failed: " + what + ". Cause: " + cause, cause);
    }
}
