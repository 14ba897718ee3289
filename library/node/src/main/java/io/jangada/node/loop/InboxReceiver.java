package io.jangada.node.loop;

import io.jangada.api.internal.ReadsExtensions;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import io.jangada.core.step.Event;
import io.jangada.node.compare.ReplicaChecks;
import io.jangada.node.request.Inbox;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Passes the calls of the transport to the inbox of a node, and decodes the base forms of extension messages. */
@ReadsExtensions
public record InboxReceiver(Inbox<?> inbox, LeaderExit exit, NodeLoop<?> loop, ReplicaChecks checks)
        implements MessageReceiver {
    @Override
    public void receive(Message message) {
        exit.heard(message.from());
        Message decoded = ExtensionCodec.decode(message);
        if (ReplicaMessage.unwrap(decoded) instanceof StateNotice notice) {
            checks.receive(notice);
        } else {
            inbox.receive(decoded);
        }
    }

    @Override
    public void peerConnected(NodeId peer, long incarnation) {
        peerConnected(peer, incarnation, false);
    }

    @Override
    public void peerConnected(NodeId peer, long incarnation, boolean readsIdentity) {
        connected(peer, incarnation, readsIdentity, null);
    }

    private void connected(NodeId peer, long incarnation, boolean readsIdentity, @Nullable Set<PeerFeature> features) {
        exit.heard(peer);
        inbox.event(new Event.PeerConnected(peer, incarnation, readsIdentity));
        inbox.report(new Inbox.Connected(peer, features));
    }

    @Override
    public void peerReadsWitnesses(NodeId peer, boolean reads) {
        inbox.event(new Event.PeerVersion(peer, reads));
    }

    @Override
    public void peerConnected(NodeId peer, long incarnation, Set<PeerFeature> features) {
        inbox.event(new Event.PeerFeatures(peer, features));
        connected(peer, incarnation, features.contains(PeerFeature.GROUP_IDENTITY), Set.copyOf(features));
    }

    @Override
    public void peerRefused(NodeId peer) {
        inbox.event(new Event.PeerRefused(peer, false));
    }

    @Override
    public void peerUnreachable(NodeId peer) {
        inbox.event(new Event.PeerUnreachable(peer));
    }

    @Override
    public void peerDisowned(NodeId peer) {
        inbox.event(new Event.PeerRefused(peer, true));
    }

    @Override
    public void peerKnowsGroup(NodeId peer, boolean knows) {
        inbox.event(new Event.PeerKnowsGroup(peer, knows));
    }

    @Override
    public void notSent(Message dropped) {
        Message message = ReplicaMessage.unwrap(dropped);
        if (message instanceof TimeoutNow) {
            // The next transfer then chooses another voter.
            peerUnreachable(message.to());
        }
        exit.notSent(message);
        if (RequestSubmitter.isRequestOrAnswer(ExtensionCodec.decode(message))) {
            inbox.report(new Inbox.NotSent(message));
        }
    }

    @Override
    public CompletableFuture<byte[]> answer(byte[] question) {
        PeerSurvey survey = loop.readiness.survey;
        return survey == null || loop.failure() != null
                ? CompletableFuture.failedFuture(
                        new IllegalStateException("its node has failed, or answers no questions"))
                : survey.questions.answer(question);
    }

    @Override
    public void peerSending(NodeId peer) {
        inbox.event(new Event.PeerSending(peer));
    }
}
