package io.jangada.node.bootstrap;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A transport with the settings for the questions to other instances. The builder passes it to a node in place of the
 * transport, so that these settings need no public API.
 *
 * @param hosted whether the node runs on a host, where many groups would ask the same address
 * @param peers the configured address of each id
 * @param reader returns the {@code host:port} in the address text of a membership, or ""
 * @param recovery the {@link InstanceReport#recoveryCode} of the instance that continues without a quorum, or ""
 * @param seeder stores the initial state as a snapshot with these members; null for an empty group
 */
public record SurveySetup(
        Transport transport,
        InstanceSettings settings,
        boolean hosted,
        Map<NodeId, String> peers,
        UnaryOperator<String> reader,
        String recovery,
        @Nullable Function<Membership, CompletableFuture<SnapshotMeta>> seeder)
        implements Transport {
    @Override
    public void register(GroupId group, MessageReceiver receiver) {
        transport.register(group, receiver);
    }

    @Override
    public void send(GroupId group, Message message) {
        transport.send(group, message);
    }

    @Override
    public void members(GroupId group, Membership membership) {
        transport.members(group, membership);
    }

    @Override
    public void close() {
        transport.close();
    }
}
