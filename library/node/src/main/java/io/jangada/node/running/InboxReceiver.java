package io.jangada.node.running;

import io.jangada.api.internal.ReadsExtensions;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.core.event.Event;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.model.NodeId;
import io.jangada.node.leadership.LeaderExit;
import io.jangada.node.life.PeerSurvey;
import io.jangada.node.life.Standing;
import io.jangada.node.loop.RequestSubmitter;
import io.jangada.node.request.Inbox;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Passes the calls of the transport to the inbox of a node, and decodes the base forms of extension messages. */
@ReadsExtensions
public record InboxReceiver(
        Inbox<?> inbox,
        LeaderExit exit,
        Standing standing,
        @Nullable PeerSurvey survey) implements MessageReceiver {
    @Override
    public void receive(Message message) {
        exit.heard(message.from());
        inbox.receive(ExtensionCodec.decode(message));
    }

    @Override
    public void peerConnected(NodeId peer, long incarnation) {
        exit.heard(peer);
        inbox.event(new Event.PeerConnected(peer, incarnation));
        inbox.report(new Inbox.Connected(peer));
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

        return survey == null || standing.failure() != null
                ? CompletableFuture.failedFuture(
                        new IllegalStateException("its node has failed, or answers no questions"))
                : survey.answer(question);
    }

    @Override
    public void transportFailed(Throwable cause) {
        inbox.crash(cause);
    }

    @Override
    public void peerSending(NodeId peer) {
        inbox.event(new Event.PeerSending(peer));
    }
}
