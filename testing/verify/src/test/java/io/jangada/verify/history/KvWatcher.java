package io.jangada.verify.history;

import io.grpc.Status;
import io.jangada.kv.model.WatchEvent;
import io.jangada.testkit.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that watches. From time to time, and after a lost connection, it continues with another member after the
 * last revision that it knows. If the changes there are compacted, it begins a new record.
 */
final class KvWatcher {
    private final String name;
    private final Endpoint.WatchOptions options;
    private final ClientTime time;
    private final SimRandom chance;
    private final Supplier<? extends Endpoint> members;
    private final long connectionNanos;
    private final List<WatchRecord> records = new ArrayList<>();
    private long nextRevision;
    private Runnable close = () -> {};
    /** The number of the current connection. Responses to earlier ones are ignored. */
    private long connection;

    private @Nullable String ending;

    /**
     * Creates a watcher.
     *
     * @param members returns a random member
     * @param connectionNanos the mean duration of a connection
     */
    KvWatcher(
            int number,
            Endpoint.WatchOptions options,
            ClientTime time,
            SimRandom chance,
            Supplier<? extends Endpoint> members,
            long connectionNanos) {
        this.name = "watcher " + number + " of " + options.range();
        this.options = options;
        this.time = time;
        this.chance = chance;
        this.members = members;
        this.connectionNanos = connectionNanos;
    }

    /**
     * Watches from this revision; 0 stands for the next one. Has no effect if {@link #reconnect} was called before, at
     * the end of a short run.
     */
    void start(long startRevision) {
        if (connection == 0) {
            nextRevision = startRevision;
            reconnect();
        }
    }

    /** Returns the violation if a {@linkplain FinalErrors final error} has ended the watch, as in etcd's clients. */
    Optional<String> ending() {
        return Optional.ofNullable(ending);
    }

    List<WatchRecord> records() {
        return records;
    }

    /** Returns the last revision that this watcher knows; 0 if it knows none. */
    long lastRevision() {
        return records.isEmpty() ? 0 : current().lastRevision();
    }

    private WatchRecord current() {
        return records.get(records.size() - 1);
    }

    /** Continues with another member. */
    void reconnect() {
        if (ending != null) {
            return;
        }
        close.run();
        long mine = ++connection;
        Endpoint member = members.get();
        close = member.watch(options, nextRevision, new Responses(mine, member.name()));
        reconnectAfter(1 + chance.exponential(connectionNanos), mine);
    }

    private void reconnectAfter(long delayNanos, long mine) {
        time.after(delayNanos, () -> {
            if (mine == connection) {
                reconnect();
            }
        });
    }

    /** Ends the watch. */
    void stop() {
        connection++;
        close.run();
    }

    private void begin(long startRevision) {
        nextRevision = startRevision;
        records.add(new WatchRecord(new WatchRecord.Request(
                name, options.range()::contains, options.filter(), options.previous(), startRevision)));
    }

    /** The responses of one connection. */
    private final class Responses implements Endpoint.Receiver {
        private final long mine;
        private final String member;

        Responses(long mine, String member) {
            this.mine = mine;
            this.member = member;
        }

        @Override
        public void created(long startRevision) {
            if (mine == connection && records.isEmpty()) {
                begin(startRevision);
            }
        }

        @Override
        public void events(List<WatchEvent> events) {
            if (mine == connection) {
                current().received(time.now(), member, events);
                nextRevision = lastRevision() + 1;
            }
        }

        @Override
        public void progress(long revision) {
            if (mine == connection) {
                current().progressed(time.now(), member, revision);
                nextRevision = lastRevision() + 1;
            }
        }

        @Override
        public void compacted(long compactRevision) {
            if (mine != connection) {
                return;
            }
            if (compactRevision <= nextRevision) {
                throw new IllegalStateException(name + " was canceled by " + member + " because revisions before "
                        + compactRevision + " are compacted, but it watches from " + nextRevision);
            }
            begin(compactRevision);
            reconnect();
        }

        @Override
        public void disconnected(Status status) {
            if (mine == connection && FinalErrors.isFinal(status)) {
                ending = "NoFinalError: " + name + " has ended after " + status.getCode() + " '"
                        + status.getDescription() + "' from " + member + ", at " + time.now() / 1_000_000 + " ms";
                stop();
            }
            reconnectAfter(connectionNanos / 100, mine);
        }
    }
}
