package io.jangada.node.thread;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The work that the steps of a round leave for other threads. The round hands it over at its end. Thread-safe. */
public final class Outbox {
    /** A worker that hands its work over through the outbox of its {@link Rounds}. */
    public interface User {
        void handOverTo(Outbox outbox);
    }

    private final Mailbox<Runnable> sends = new Mailbox<>();
    private final Mailbox<Runnable> signals = new Mailbox<>();
    private final AtomicBoolean sending = new AtomicBoolean();

    /** Adds a call of the transport, which must not throw an exception. */
    public void send(Runnable call) {
        sends.add(call);
    }

    /** Adds the signal of a worker whose work is queued. */
    public void wake(Runnable signal) {
        signals.add(signal);
    }

    boolean isEmpty() {
        return sends.isEmpty() && signals.isEmpty();
    }

    /** Sends the messages, and then wakes each thread once, after all its workers are ready. */
    public void handOver() {
        // Only one thread sends at a time, which keeps the order of the messages.
        while (!sends.isEmpty() && sending.compareAndSet(false, true)) {
            try {
                for (Runnable call = sends.poll(); call != null; call = sends.poll()) {
                    call.run();
                }
            } finally {
                sending.set(false);
            }
        }
        List<Rounds> owners = new ArrayList<>(2);
        for (Runnable signal = nextSignal(); signal != null; signal = nextSignal()) {
            if (!(signal instanceof Rounds.Member member)) {
                signal.run();
            } else if (member.enqueue() && !owners.contains(member.owner())) {
                owners.add(member.owner());
            }
        }
        owners.forEach(Rounds::wake);
    }

    private synchronized @Nullable Runnable nextSignal() {
        return signals.poll();
    }
}
