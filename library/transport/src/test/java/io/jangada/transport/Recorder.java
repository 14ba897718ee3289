package io.jangada.transport;

import io.jangada.api.spi.MessageReceiver;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A receiver that keeps all messages and connections for a test. */
final class Recorder implements MessageReceiver {
    final BlockingQueue<NodeId> unreachable = new LinkedBlockingQueue<>();
    final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final BlockingQueue<Message> messages = new LinkedBlockingQueue<>();
    private final BlockingQueue<Connected> connected = new LinkedBlockingQueue<>();

    private final BlockingQueue<Message> notSent = new LinkedBlockingQueue<>();

    /** A connected peer with its incarnation. */
    record Connected(NodeId peer, long incarnation) {}

    @Override
    public void receive(Message message) {
        messages.add(message);
    }

    @Override
    public void peerConnected(NodeId peer, long incarnation) {
        connected.add(new Connected(peer, incarnation));
    }

    @Override
    public void notSent(Message message) {
        notSent.add(message);
    }

    /** Returns the next message that the transport reports as not sent. */
    Message nextNotSent() throws InterruptedException {
        return taken("report of a message that was not sent", notSent.poll(60, TimeUnit.SECONDS));
    }

    Message nextMessage() throws InterruptedException {
        return taken("message", messages.poll(60, TimeUnit.SECONDS));
    }

    NodeId nextConnected() throws InterruptedException {
        return next().peer();
    }

    Connected next() throws InterruptedException {
        return taken("connection", connected.poll(60, TimeUnit.SECONDS));
    }

    int waiting() {
        return messages.size();
    }

    private static <T> T taken(String what, @Nullable T value) {
        if (value == null) {
            throw new AssertionError("no " + what + " within 10 s");
        }
        return value;
    }

    @Override
    public void transportFailed(Throwable cause) {
        failure.complete(cause);
    }

    @Override
    public void peerUnreachable(NodeId peer) {
        unreachable.add(peer);
    }
}
