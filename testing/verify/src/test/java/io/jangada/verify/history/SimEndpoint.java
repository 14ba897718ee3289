package io.jangada.verify.history;

import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.watch.Watch;
import io.jangada.kv.watch.WatchBatch;
import io.jangada.testkit.sim.SimRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The connection of a client to a simulated member. Responses arrive after random delays. */
record SimEndpoint(KvMember member, ClientTime time, SimRandom chance, long delayNanos) implements Endpoint {

    @Override
    public String name() {
        return member.name();
    }

    @Override
    public CompletableFuture<KvResponse> send(KvRequest request) {
        return member.propose(request);
    }

    @Override
    public Runnable watch(WatchOptions options, long startRevision, Receiver receiver) {
        Delivery delivery = new Delivery(receiver);
        Watch watch = member.store()
                .watches()
                .open(
                        options.range().start(),
                        options.range().end(),
                        startRevision,
                        options.previous(),
                        delivery::pollSoon);
        receiver.created(watch.nextRevision());
        delivery.begin(watch);
        return delivery::end;
    }

    /** Reads the changes and the progress of a watch in the way in which the server does. */
    private final class Delivery {
        private final Receiver receiver;
        private @Nullable Watch watch;

        Delivery(Receiver receiver) {
            this.receiver = receiver;
        }

        void begin(Watch opened) {
            watch = opened;
            pollSoon();
            reportProgress();
        }

        void end() {
            Watch open = watch;
            watch = null;
            if (open != null) {
                open.close();
            }
        }

        void pollSoon() {
            time.after(1 + chance.exponential(delayNanos), this::poll);
        }

        private void poll() {
            Watch open = watch;
            if (open == null) {
                return;
            }
            WatchBatch batch = open.poll(chance.between(1, 2_000));
            if (batch.compactRevision() != 0) {
                receiver.compacted(batch.compactRevision());
            } else if (!batch.events().isEmpty()) {
                receiver.events(batch.events());
                pollSoon();
            }
        }

        private void reportProgress() {
            time.after(1 + chance.exponential(10 * delayNanos), () -> {
                Watch open = watch;
                if (open != null) {
                    long revision = member.progressOf(open);
                    if (revision != 0) {
                        receiver.progress(revision);
                    }
                    reportProgress();
                }
            });
        }
    }
}
