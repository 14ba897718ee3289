package io.jangada.api.internal;

import java.util.concurrent.CompletableFuture;

/** The gate for new formats, which each node of the builder {@code Jangada} implements. */
public interface ReleaseGate {
    /** See {@code LocalNode.allMembersUpgraded}. */
    CompletableFuture<Boolean> allMembersUpgraded();
}
