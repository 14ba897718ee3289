package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.transport.AddressReader;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.address.SocketPath;
import java.net.InetSocketAddress;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the addresses in a membership change before it is proposed. The leader would wait for a member that it cannot
 * reach until the change times out.
 *
 * @param reader returns the host and port in an address, as for the transport
 * @param configured the nodes whose addresses this program has configured, so a change need not name them
 */
record MemberAddresses(AddressReader reader, Set<NodeId> configured) {
    /**
     * Checks all steps of a change.
     *
     * @throws IllegalArgumentException if other nodes cannot connect to the address of a member
     */
    void check(MembershipChange change) {
        for (MembershipStep step : change.steps()) {
            if (step instanceof MembershipStep.AddVoter add) {
                check(step, add.info());
            } else if (step instanceof MembershipStep.AddLearner add) {
                check(step, add.info());
            } else if (step instanceof MembershipStep.Replace replace) {
                check(step, replace.info());
            } else if (step instanceof MembershipStep.Describe describe) {
                check(step, describe.info());
            }
        }
    }

    private void check(MembershipStep step, MemberInfo info) {
        String text = requireNonNull(info, () -> "info of " + step).address();
        if (text.isEmpty()) {
            if (!configured.contains(step.node())) {
                throw unusable(step, "the address is empty", null);
            }
            return;
        }
        InetSocketAddress address;
        try {
            address = reader.read(text);
        } catch (Throwable e) {
            throw unusable(step, "the address is invalid", e);
        }
        if (address == null || (address.getPort() == 0 && SocketPath.of(address) == null)) {
            throw unusable(step, "the address has no host and port", null);
        }
        if (AddressText.isWildcard(address.getHostString())) {
            throw unusable(step, "a node can listen on this address, but no other machine can connect to it", null);
        }
    }

    private static IllegalArgumentException unusable(MembershipStep step, String why, @Nullable Throwable cause) {
        return new IllegalArgumentException(
                "The other nodes cannot reach node " + step.node() + " with " + step + ": " + why
                        + ". Write host:port, as in MemberInfo.at(\"10.0.0.4:7000\")",
                cause);
    }
}
