package io.jangada;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.GroupId;
import org.jspecify.annotations.Nullable;

/**
 * Fails a start whose settings contradict each other, with a message that names both.
 *
 * @param group null unless the node runs on a host
 */
record Conflicts(@Nullable GroupId group) {
    void exclusive(boolean bothSet, String one, String other) {
        refuse(bothSet, "Cannot combine " + one + " with " + other + ": one replaces the other. Remove one of them");
    }

    void disables(boolean bothSet, String cause, String ignored) {
        refuse(
                bothSet,
                "Cannot combine " + ignored + " with " + cause + ": it would have no effect. Remove " + ignored);
    }

    void refuse(boolean found, String message) {
        if (found) {
            throw new IllegalStateException(inGroup(group, message));
        }
    }
}
