package io.jangada.server.net;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The connections of a server, and the number of responses that have not ended. Thread-safe. */
final class HttpSessions {
    private final Set<HttpSession> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger exchanges = new AtomicInteger();
    private volatile boolean stopped;

    void opened(HttpSession session) {
        open.add(session);
        if (stopped) {
            session.stop();
        }
    }

    synchronized void closed(HttpSession session) {
        open.remove(session);
        notifyAll();
    }

    void exchangeBegins() {
        exchanges.incrementAndGet();
    }

    void exchangeEnds() {
        if (exchanges.decrementAndGet() == 0) {
            synchronized (this) {
                notifyAll();
            }
        }
    }

    /** Drains all connections, and waits until their clients have closed them or the time has passed. */
    void drain(long nanos) throws InterruptedException {
        List<HttpSession> asked = open.stream().filter(HttpSession::drain).toList();
        awaitClosed(asked, nanos);
    }

    /** Waits until all responses have ended, or the time has passed. */
    synchronized void awaitExchanges(long nanos) throws InterruptedException {
        long deadline = System.nanoTime() + nanos;
        for (long left = nanos; exchanges.get() > 0 && left > 0; left = deadline - System.nanoTime()) {
            wait(1 + left / 1_000_000);
        }
    }

    /** Stops all connections, also later ones, and waits until they are closed or the time has passed. */
    void stop(long nanos) throws InterruptedException {
        stopped = true;
        open.forEach(HttpSession::stop);
        awaitClosed(open, nanos);
    }

    private synchronized void awaitClosed(Collection<HttpSession> sessions, long nanos) throws InterruptedException {
        long deadline = System.nanoTime() + nanos;
        for (long left = nanos;
                sessions.stream().anyMatch(open::contains) && left > 0;
                left = deadline - System.nanoTime()) {
            wait(1 + left / 1_000_000);
        }
    }
}
