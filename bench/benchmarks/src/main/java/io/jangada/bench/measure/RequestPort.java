package io.jangada.bench.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Passes requests of another process to a {@link BenchedNode}. A connection has one byte in each direction. */
public final class RequestPort {
    private static final int WRITE = 'w';
    private static final int READ = 'r';
    private static final int SUCCEEDED = 'y';
    private static final int FAILED = 'n';
    /** The other responses are those of {@link BenchedNode#redirect}. */
    private static final int NO_LEADER = 0;

    private static final long RETRY_NANOS = 5_000_000;
    private static final int BACKLOG = 1_024;

    private RequestPort() {}

    /** Serves requests until the process exits. */
    static void serve(BenchedNode node, int port) {
        ExecutorService threads = Executors.newCachedThreadPool();
        threads.execute(() -> {
            try (ServerSocket listener = new ServerSocket(port, BACKLOG, InetAddress.getLoopbackAddress())) {
                while (true) {
                    Socket client = listener.accept();
                    threads.execute(() -> respond(node, client));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static void respond(BenchedNode node, Socket client) {
        try (client) {
            int response = client.getInputStream().read() == READ
                    ? outcomeOf(node.read())
                    : node.redirect().orElseGet(() -> outcomeOf(node.propose(new byte[Load.SMALL])));
            client.getOutputStream().write(response);
        } catch (IOException e) {
            // The client has timed out, and counts the failure.
        }
    }

    private static int outcomeOf(CompletableFuture<?> result) {
        return result.handle((value, failure) -> failure == null ? SUCCEEDED : FAILED)
                .join();
    }

    /** See {@link Members#call}. Follows redirects, and repeats a request that no node has accepted. */
    public static boolean call(List<Integer> ports, int member, Members.Request request, Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        int target = member;
        while (deadlineNanos - System.nanoTime() > 0) {
            int response = exchange(ports.get(target), request, deadlineNanos);
            if (response == SUCCEEDED || response == FAILED) {
                return response == SUCCEEDED;
            } else if (response == NO_LEADER || target != member) {
                LockSupport.parkNanos(RETRY_NANOS);
                target = member;
            } else {
                target = response - 1;
            }
        }
        return false;
    }

    private static int exchange(int port, Members.Request request, long deadlineNanos) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())));
            socket.getOutputStream().write(request == Members.Request.READ ? READ : WRITE);
            int response = socket.getInputStream().read();
            return response < 0 ? FAILED : response;
        } catch (ConnectException e) {
            return NO_LEADER;
        } catch (IOException e) {
            return FAILED;
        }
    }
}
