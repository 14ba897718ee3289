package io.jangada.node.bootstrap;

import io.jangada.api.internal.MarkFolder;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The settings and files that the builder gives to a node for its life cycle.
 *
 * @param hosted whether the node runs on a host, where many groups would ask the same address
 * @param peers the configured address of each id
 * @param reader returns the {@code host:port} in the address text of a membership, or ""
 * @param recovery the {@link InstanceReport#recoveryCode} of the instance that continues without a quorum, or ""
 * @param seeder stores the initial state as a snapshot with these members, and tests it on the executor of the state
 *     machine; null for an empty group
 */
public record InstanceSetup(
        InstanceSettings settings,
        boolean hosted,
        Map<NodeId, String> peers,
        UnaryOperator<String> reader,
        String recovery,
        @Nullable BiFunction<Membership, Executor, CompletableFuture<SnapshotMeta>> seeder,
        @Nullable MarkFolder folder) {}
