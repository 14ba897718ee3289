package io.jangada.transport;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.wire.Greeting;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Sends the questions of {@link TcpTransport#ask}. They are rare, so each has a connection and a blocking thread. */
final class Questions {
    private static final int THREADS = 16;
    private static final int MAX_WAITING = 16_384;

    private final TransportContext context;
    private final String ownAddress;
    private final ThreadPoolExecutor executor;

    Questions(TransportContext context, String ownAddress) {
        this.context = context;
        this.ownAddress = ownAddress;
        this.executor = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING),
                task -> {
                    Thread thread =
                            new Thread(task, "jangada-" + context.config().self() + "-question");
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        executor.allowCoreThreadTimeOut(true);
    }

    CompletableFuture<byte[]> ask(GroupId group, String address, byte[] question) {
        int timeoutMillis = context.config().timing().handshakeTimeoutMillis();
        byte[] greeting = Greeting.question(group, question.length, ownAddress).encode();
        byte[] request = ByteBuffer.allocate(greeting.length + question.length)
                .put(greeting)
                .put(question)
                .array();
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        executor.execute(() -> {
            try {
                BlockingExchange exchange = new BlockingExchange(
                        requireNonNull(AddressText.parse(address), "the address is invalid"), timeoutMillis);
                TlsEndpoint tls = context.tls();
                if (!answer.isDone()) {
                    answer.complete(tls == null ? exchange.run(request, null, null) : tls.run(exchange, request));
                }
            } catch (Throwable e) {
                answer.completeExceptionally(e);
            }
        });
        // A name server or the queue can take longer than the socket.
        CompletableFuture.delayedExecutor(timeoutMillis, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> answer.completeExceptionally(new SocketTimeoutException("no answer in time")));
        return answer;
    }

    void close() {
        executor.shutdownNow();
    }
}
