package io.jangada.transport.address;

import io.jangada.core.model.NodeId;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Looks up host names on threads of its own, so that a name server that does not answer cannot block the network
 * threads. There is at most one look-up for each peer, which limits the threads.
 */
public final class AddressLookup {

    /** Receives the result of a look-up, on any thread. */
    public interface Answer {
        /**
         * Called once.
         *
         * @param addresses the addresses; empty if the look-up failed
         * @param failure the reason of the failure, or null
         */
        void accept(List<InetAddress> addresses, @Nullable String failure);
    }

    private final ThreadPoolExecutor executor;

    public AddressLookup(NodeId self) {
        executor = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 5, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
            Thread thread = new Thread(task, "jangada-" + self + "-lookup");
            thread.setDaemon(true);
            return thread;
        });
    }

    public void resolve(InetSocketAddress address, Answer answer) {
        String host = address.getHostString();
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(host);
        if (literal != null) {
            answerNow(host, literal, answer);
            return;
        }
        try {
            executor.execute(() -> lookUp(host, answer));
        } catch (RejectedExecutionException e) {
            answer.accept(List.of(), "the transport is closed");
        }
    }

    private static void answerNow(String host, byte[] literal, Answer answer) {
        try {
            answer.accept(List.of(InetAddress.getByAddress(host, literal)), null);
        } catch (UnknownHostException e) {
            answer.accept(List.of(), "'" + host + "' is not a valid address");
        }
    }

    private static void lookUp(String host, Answer answer) {
        List<InetAddress> addresses;
        try {
            addresses = List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            answer.accept(List.of(), "host name '" + host + "' cannot be resolved");
            return;
        }
        answer.accept(addresses, null);
    }

    /** Ends the threads. One that still waits for a name server ends later; it does not keep the process alive. */
    public void close() {
        executor.shutdownNow();
    }
}
