package io.jangada.transport;

import io.jangada.api.RaftNode;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.transport.wire.GreetingAnswer;
import io.jangada.transport.wire.MembersAnswer;
import io.jangada.transport.wire.RefusalReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Answers the requests of {@link MemberLookup}, and the questions of {@link TcpTransport#ask}. Thread-safe. */
final class LookupResponder {
    private final TransportConfig config;
    private volatile @Nullable RaftNode<?> node;

    LookupResponder(TransportConfig config) {
        this.config = config;
    }

    void answerFrom(RaftNode<?> source) {
        node = source;
    }

    /**
     * Returns the answer after a linearizable read. An outdated membership could give a new node the id of a removed
     * member with the same address. The future never fails, and completes within the time for a handshake.
     */
    CompletableFuture<ByteBuf> answer() {
        RaftNode<?> source = node;
        if (source == null) {
            return CompletableFuture.completedFuture(refusal("runs no group that could answer"));
        }
        Duration limit = Duration.ofNanos(config.timing().handshakeTimeoutNanos() / 2);
        return source.readBarrier()
                .thenApply(index -> Unpooled.wrappedBuffer(
                        GreetingAnswer.accepted(config.incarnation()).encode(),
                        new MembersAnswer(
                                        config.cluster(),
                                        source.status().raft().membership().membership())
                                .encode()))
                .orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionally(failure -> refusal("has no leader that confirms its members"));
    }

    /** Returns the answer of a receiver to a question. The future never fails. */
    CompletableFuture<ByteBuf> answer(@Nullable MessageReceiver receiver, byte[] question) {
        return receiver == null
                ? CompletableFuture.completedFuture(refusal("has not started the group"))
                : receiver.answer(question)
                        .thenApply(bytes -> Unpooled.wrappedBuffer(
                                GreetingAnswer.accepted(config.incarnation()).encode(), bytes))
                        .exceptionally(failure -> refusal("cannot answer; see its log"));
    }

    private ByteBuf refusal(String why) {
        return Unpooled.wrappedBuffer(
                GreetingAnswer.refused(RefusalReason.NO_LEADER, "node " + config.self() + " " + why)
                        .encode());
    }
}
