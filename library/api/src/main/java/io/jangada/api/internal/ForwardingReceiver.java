package io.jangada.api.internal;

import io.jangada.api.spi.MessageReceiver;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import java.util.concurrent.CompletableFuture;

/** A receiver that handles the messages itself, and passes all other calls to another receiver. */
@ReadsExtensions
public abstract class ForwardingReceiver implements MessageReceiver {
    final MessageReceiver receiver;

    protected ForwardingReceiver(MessageReceiver receiver) {
        this.receiver = receiver;
    }

    @Override
    public void peerConnected(NodeId peer, long incarnation) {
        receiver.peerConnected(peer, incarnation);
    }

    @Override
    public void peerRefused(NodeId peer) {
        receiver.peerRefused(peer);
    }

    @Override
    public void peerDisowned(NodeId peer) {
        receiver.peerDisowned(peer);
    }

    @Override
    public void peerKnowsGroup(NodeId peer, boolean knows) {
        receiver.peerKnowsGroup(peer, knows);
    }

    @Override
    public void notSent(Message message) {
        receiver.notSent(Extensions.formFor(receiver, message));
    }

    @Override
    public CompletableFuture<byte[]> answer(byte[] question) {
        return receiver.answer(question);
    }

    @Override
    public void peerUnreachable(NodeId peer) {
        receiver.peerUnreachable(peer);
    }

    @Override
    public void transportFailed(Throwable cause) {
        receiver.transportFailed(cause);
    }

    @Override
    public void peerSending(NodeId peer) {
        receiver.peerSending(peer);
    }
}
