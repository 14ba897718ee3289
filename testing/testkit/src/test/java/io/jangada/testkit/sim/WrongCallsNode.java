package io.jangada.testkit.sim;

import io.jangada.api.ForwardingNode;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.ResultAt;
import io.jangada.api.RuntimeSettings;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionFormatException;
import io.jangada.testkit.sim.state.SimCommand;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A node with a bug in one of the calls that {@code SimApplication} makes. */
final class WrongCallsNode extends ForwardingNode<Long> {
    private final PlantedBug bug;
    /** Completes when the commands for which a barrier waits have ended. */
    private CompletableFuture<?> counted = CompletableFuture.completedFuture(null);

    private int queuedBatches;

    private WrongCallsNode(RaftNode<Long> real, PlantedBug bug) {
        super(real);
        this.bug = bug;
    }

    static SimProcess start(Machine machine, PlantedBug bug) {
        SimProcess real = LocalNodeProcess.start(machine);
        WrongCallsNode node = new WrongCallsNode(real.node(), bug);
        return new SimProcess() {
            @Override
            public long run(Part part, long nowNanos) {
                node.queuedBatches = part == Part.LOOP ? 0 : node.queuedBatches;
                return real.run(part, nowNanos);
            }

            @Override
            public void onWork(Part part, Runnable signal) {
                real.onWork(part, signal);
            }

            @Override
            public RaftNode<Long> node() {
                return node;
            }
        };
    }

    private <T> CompletableFuture<T> count(CompletableFuture<T> command) {
        counted = CompletableFuture.allOf(counted, command);
        return command;
    }

    @Override
    public CompletableFuture<Long> propose(byte[] command) {
        return count(super.propose(bug == PlantedBug.REPETITION_NOT_RECOGNIZED ? renumbered(command) : command));
    }

    /** Gives a command of a session another sequence number at every second attempt. */
    private static byte[] renumbered(byte[] command) {
        SimCommand outer = SimCommand.decode(command);
        try {
            if (outer.kind() == SimCommand.Kind.SESSION
                    && SessionCommand.decode(SimCommand.bodyOf(command)) instanceof SessionCommand.Execute inner) {
                long sequence = 2 * inner.sequence() + outer.serial() % 2;
                byte[] body = SessionCommand.of(
                        inner.sessionId(), sequence, 2 * inner.acknowledged(), inner.nowMillis(), inner.payload());
                return SimCommand.encode(outer.kind(), 0, outer.serial(), body);
            }
            return command;
        } catch (SessionFormatException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public CompletableFuture<Long> propose(byte[] command, Duration timeout) {
        return count(bug == PlantedBug.TIMEOUT_IGNORED ? super.propose(command) : super.propose(command, timeout));
    }

    @Override
    public CompletableFuture<Long> propose(byte[] command, Consumer<? super LogPosition> appended) {
        return count(super.propose(command, appended));
    }

    @Override
    public CompletableFuture<ResultAt<Long>> proposeForPosition(byte[] command) {
        CompletableFuture<ResultAt<Long>> result = count(super.proposeForPosition(command));
        return bug == PlantedBug.POSITION_OF_THE_FIRST_TERM
                ? result.thenApply(at -> new ResultAt<>(at.result(), new LogPosition(at.result(), 1)))
                : result;
    }

    @Override
    public List<CompletableFuture<Long>> proposeAll(List<byte[]> commands) {
        List<CompletableFuture<Long>> results =
                super.proposeAll(bug == PlantedBug.BATCH_IN_REVERSE_ORDER ? reversed(commands) : commands);
        if (queuedBatches++ == 0) {
            results.forEach(result -> counted = CompletableFuture.allOf(counted, result));
        }
        boolean swap = bug == PlantedBug.BATCH_IN_REVERSE_ORDER || bug == PlantedBug.RESULTS_OF_OTHER_COMMANDS;
        return swap ? reversed(results) : results;
    }

    private static <T> List<T> reversed(List<T> list) {
        List<T> copy = new ArrayList<>(list);
        Collections.reverse(copy);
        return copy;
    }

    @Override
    public CompletableFuture<Long> barrier(Duration timeout) {
        if (bug != PlantedBug.BARRIER_MISSES_A_BATCH) {
            return super.barrier(timeout);
        }
        // The right barrier supplies the timeout.
        CompletableFuture<Long> early = counted.handle((result, failure) -> 0).thenCompose(any -> readBarrier());
        return super.barrier(timeout).applyToEither(early, index -> index);
    }

    @Override
    public void onStatusChange(Consumer<NodeStatus> listener) {
        AtomicInteger calls = new AtomicInteger();
        if (bug == PlantedBug.STATUS_CHANGE_LOST) {
            super.onStatusChange(status -> {
                if (calls.incrementAndGet() != 2) {
                    listener.accept(status);
                }
            });
        } else {
            super.onStatusChange(listener);
        }
    }

    @Override
    public void removeStatusListener(Consumer<NodeStatus> listener) {
        if (bug != PlantedBug.LISTENER_NOT_REMOVED) {
            super.removeStatusListener(listener);
        }
    }

    @Override
    public Optional<Duration> sinceLeaderContact() {
        return bug == PlantedBug.CONTACT_NOT_RECORDED ? Optional.empty() : super.sinceLeaderContact();
    }

    @Override
    public void reconfigure(UnaryOperator<RuntimeSettings> change) {
        boolean keep = bug == PlantedBug.SETTING_NOT_CHANGED;
        super.reconfigure(old -> keep ? change.apply(old).withRequestTimeout(old.requestTimeout()) : change.apply(old));
    }

    @Override
    public InputStream exportSnapshot(SnapshotMeta snapshot) {
        if (bug != PlantedBug.EXPORT_WITHOUT_ITS_END) {
            return super.exportSnapshot(snapshot);
        }
        try (InputStream whole = super.exportSnapshot(snapshot)) {
            byte[] bytes = whole.readAllBytes();
            return new ByteArrayInputStream(Arrays.copyOf(bytes, bytes.length - 1));
        } catch (IOException e) {
            return InputStream.nullInputStream();
        }
    }

    @Override
    public void close() {
        if (bug != PlantedBug.CLOSE_THAT_DOES_NOTHING) {
            super.close();
        }
    }
}
