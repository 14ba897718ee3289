package io.jangada.transport;

import io.jangada.core.model.NodeId;
import io.jangada.transport.wire.ConnectionKind;
import io.jangada.transport.wire.Greeting;
import io.jangada.transport.wire.GreetingAnswer;
import io.jangada.transport.wire.Protocol;
import io.jangada.transport.wire.RefusalReason;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * Decides which greetings are accepted. The operators of both nodes read the texts, so each one names the nodes and
 * what to do.
 */
final class GreetingCheck {

    /** The reason for refusing a greeting. */
    record Refusal(RefusalReason reason, String text) {}

    private final TransportConfig config;
    private final MemberDirectory members;
    private final @Nullable TlsEndpoint tls;

    GreetingCheck(TransportContext context) {
        this.config = context.config();
        this.members = context.directory();
        this.tls = context.tls();
    }

    @Nullable
    Refusal checkVersion(int version) {
        if (version == Protocol.VERSION) {
            return null;
        }
        return new Refusal(
                RefusalReason.UNSUPPORTED_VERSION,
                "it uses version " + version + " of the peer protocol, but node " + config.self() + " uses version "
                        + Protocol.VERSION + "; run the same version of the software on all nodes");
    }

    /**
     * Returns the reason to refuse the certificate of the dialer, or null to accept it.
     *
     * @param host the host of the dialer, if the membership does not contain it
     */
    @Nullable
    Refusal checkCertificate(Channel channel, NodeId sender, String host) {
        String problem = tls == null ? null : tls.certificates().problemOfDialer(channel, sender, host);
        return problem == null ? null : new Refusal(RefusalReason.NOT_AUTHENTICATED, problem);
    }

    /** Returns the first reason to refuse the greeting, or null to accept it. */
    @Nullable
    Refusal check(Greeting greeting) {
        String self = "node " + config.self();
        if (!greeting.cluster().equals(config.cluster())) {
            return new Refusal(
                    RefusalReason.OTHER_CLUSTER,
                    "it is node " + greeting.sender() + " of cluster " + greeting.cluster() + ", but " + self
                            + " belongs to cluster " + config.cluster()
                            + "; correct the peer addresses, or the cluster id of the node that should join");
        }
        if (!greeting.receiver().equals(config.self())) {
            return new Refusal(
                    RefusalReason.WRONG_RECEIVER,
                    "node " + greeting.sender() + " wants to reach node " + greeting.receiver() + ", but this is "
                            + self
                            + "; if " + self + " replaces node " + greeting.receiver()
                            + ", these attempts end when the group has removed the old member. Otherwise"
                            + " correct the address of node " + greeting.receiver() + " in the peers of node "
                            + greeting.sender());
        }
        if (greeting.sender().isNone() || greeting.sender().equals(config.self())) {
            return new Refusal(
                    RefusalReason.UNKNOWN_SENDER,
                    "it reports the id " + greeting.sender() + ", and "
                            + (greeting.sender().isNone()
                                    ? "node id 0 is reserved for 'no node'"
                                    : "this is the id of the node that it has reached")
                            + "; give each node of a cluster its own id");
        }
        if (ConnectionKind.ofCode(greeting.kindCode()) == null) {
            return new Refusal(
                    RefusalReason.UNKNOWN_KIND,
                    "node " + greeting.sender() + " requests a connection of kind " + greeting.kindCode() + ", which "
                            + self + " does not support; run the same version of the software on both");
        }
        String incarnationMismatch = members.incarnationMismatch(greeting.sender(), greeting.incarnation());
        return incarnationMismatch == null ? null : new Refusal(RefusalReason.OTHER_INCARNATION, incarnationMismatch);
    }

    /**
     * Returns the answer for a refusal. A group can get other ids than its first members have in their settings, by a
     * restore or a replacement, so the answer to other ids shows whether this node belongs to an existing group.
     */
    GreetingAnswer answer(RefusalReason reason, String text) {
        return isForOtherIds(reason) && !members.announcement().identities().isEmpty()
                ? GreetingAnswer.refusedByGroup(reason, config.incarnation(), text)
                : GreetingAnswer.refused(reason, text);
    }

    static boolean isForOtherIds(RefusalReason reason) {
        return reason == RefusalReason.OTHER_CLUSTER || reason == RefusalReason.WRONG_RECEIVER;
    }

    Refusal tooManyUnknown(Greeting greeting) {
        return new Refusal(
                RefusalReason.UNKNOWN_SENDER,
                "node " + greeting.sender() + " is not a member, and neither are "
                        + config.limits().maxUnknownPeers()
                        + " others that have connected to node " + config.self()
                        + " recently (maxUnknownPeers); stop the nodes that are not members");
    }
}
