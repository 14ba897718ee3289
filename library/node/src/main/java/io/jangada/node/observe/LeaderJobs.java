package io.jangada.node.observe;

import io.jangada.api.Leadership;
import io.jangada.api.NodeStatus;
import io.jangada.api.Observation;
import io.jangada.api.error.NotLeaderException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Starts and ends the jobs of {@link io.jangada.api.RaftNode#whileLeading}. Thread-safe. */
public final class LeaderJobs<R> {
    private final List<Job> jobs = new CopyOnWriteArrayList<>();
    private final PublishedStatus status;
    private final Executor callbacks;
    /** The latest term in which this node has led and has applied all entries of earlier terms. */
    private volatile long readyTerm;

    public LeaderJobs(PublishedStatus status, Executor callbacks) {
        this.status = status;
        this.callbacks = callbacks;
    }

    public boolean isEmpty() {
        return jobs.isEmpty();
    }

    /** Adds a job. The proposer binds each of its commands to a term. */
    public Observation add(
            Consumer<? super Leadership<R>> start, BiFunction<byte[], Long, CompletableFuture<R>> proposer) {
        Job job = new Job(start, proposer);
        jobs.add(job);
        status.addListener(job);
        return job;
    }

    /** Records that the state machine has reached this term of this leader, and returns the term. */
    public long ready(long term) {
        readyTerm = term;
        jobs.forEach(job -> job.accept(status.current()));
        return term;
    }

    private final class Job implements Observation, Consumer<NodeStatus> {
        private final ListenerQueue<NodeStatus> changes =
                new ListenerQueue<>("the end of a leader's job", any -> update(), callbacks);
        /** A queue of its own, so that a job that blocks is still told of its end. */
        private final ListenerQueue<Tenure> starts;

        private final BiFunction<byte[], Long, CompletableFuture<R>> proposer;
        private volatile boolean removed;
        /** Only {@link #changes} uses this. */
        private Tenure latest = new Tenure(0);

        Job(Consumer<? super Leadership<R>> start, BiFunction<byte[], Long, CompletableFuture<R>> proposer) {
            this.proposer = proposer;
            this.starts = new ListenerQueue<>(
                    "a leader's job",
                    tenure -> {
                        if (tenure.isActive()) {
                            start.accept(tenure);
                        }
                    },
                    callbacks);
        }

        @Override
        public void accept(NodeStatus changed) {
            changes.offer(changed);
        }

        private void update() {
            if (!latest.isActive()) {
                latest.ended.complete(null);
                if (readyTerm > latest.term) {
                    latest = new Tenure(readyTerm);
                    starts.offer(latest);
                }
            }
        }

        @Override
        public long droppedEvents() {
            return starts.dropped();
        }

        @Override
        public void close() {
            removed = true;
            jobs.remove(this);
            status.removeListener(this);
            accept(status.current());
        }

        private final class Tenure implements Leadership<R> {
            private final long term;
            private final CompletableFuture<Void> ended = new CompletableFuture<>();

            Tenure(long term) {
                this.term = term;
            }

            @Override
            public long term() {
                return term;
            }

            @Override
            public boolean isActive() {
                NodeStatus now = status.current();
                return !removed
                        && now.health() == NodeStatus.Health.RUNNING
                        && now.raft().leads()
                        && now.raft().term() == term;
            }

            @Override
            public CompletableFuture<Void> ended() {
                return ended.copy();
            }

            @Override
            public CompletableFuture<R> propose(byte[] command) {
                Objects.requireNonNull(command, "command");
                return removed
                        ? CompletableFuture.failedFuture(
                                new NotLeaderException("the job was removed. Add it again with whileLeading"))
                        : proposer.apply(command, term);
            }

            @Override
            public String toString() {
                return "the leadership of term " + term;
            }
        }
    }
}
