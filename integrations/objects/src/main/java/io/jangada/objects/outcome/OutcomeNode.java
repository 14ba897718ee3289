package io.jangada.objects.outcome;

import java.util.function.BiFunction;
import static java.util.Objects.requireNonNull;

import io.jangada.api.ForwardingNode;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.spi.CommandIntake;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The node as local and remote callers use it. The reply to a request is that of its outcome, and queries run on other
 * threads. A session that repeats a request gets the same number, and so the same reply.
 */
public final class OutcomeNode extends ForwardingNode<SessionReply<byte[]>>
        implements CommandIntake<SessionReply<byte[]>> {
    /** The letter of a remote command whose classes only the transactional mode accepts. */
    public static final byte CLIENT_COMMAND = 'T';

    private static final int START = SessionCommand.EXECUTE_HEADER_BYTES;
    private static final ThreadLocal<UserCall> CURRENT_READ = new ThreadLocal<>();

    private final OutcomeMachine machine;
    private final ReplyWaiters waiters;
    private final QueryQueue queries;
    private final BiFunction<TableSet, Boolean, CompletableFuture<TableSet>> gate;

    public OutcomeNode(
            RaftNode<SessionReply<byte[]>> node,
            OutcomeMachine machine,
            BiFunction<TableSet, Boolean, CompletableFuture<TableSet>> gate,
            Duration queryTime,
            Surroundings surroundings) {
        super(node);
        this.machine = machine;
        this.gate = gate;
        this.waiters = new ReplyWaiters(machine, surroundings);
        this.queries = new QueryQueue(queryTime, surroundings);
        machine.observers.add(waiters);
    }

    /** Proposes a request of this member. */
    @Override
    public CompletableFuture<SessionReply<byte[]>> proposeOwned(byte[] command, Duration timeout) {
        return node().propose(command, timeout).thenCompose(reply -> {
            if (reply instanceof SessionReply.Done<byte[]> done
                    && OutcomeMachine.kindOf(done.result()) == OutcomeMachine.ACCEPTED) {
                return waiters.await(OutcomeMachine.numberIn(done.result()), timeout)
                        .thenApply(result -> new SessionReply.Done<>(result, done.duplicate()));
            }
            return CompletableFuture.completedFuture(reply);
        });
    }

    /** Proposes a request of a remote client, which has the frame of format 1. */
    @Override
    public CompletableFuture<SessionReply<byte[]>> propose(byte[] command, Duration timeout) {
        // Only the commands that execute a request are this long.
        if (command.length < START) {
            return proposeOwned(command, timeout);
        } else if (command.length < START + 2
                || command[START] != '1'
                || (command[START + 1] != OutcomeMachine.COMMAND && command[START + 1] != CLIENT_COMMAND)) {
            return CompletableFuture.failedFuture(
                    new CommandRejectedException("The bytes are no Command. Send it with a ReplicatedClient", null));
        }
        byte[] request = command.clone();
        request[START] = OutcomeMachine.FORMAT;
        request[START + 1] = OutcomeMachine.COMMAND;
        return proposeOwned(request, timeout);
    }

    /** Runs a query on the version that this consistency selects. */
    public <Q extends @Nullable Object> CompletableFuture<Q> query(ReadLevel level, Function<UserCall, Q> query) {
        return node().read(level, machine::version).thenCompose(version -> gate.apply(version.data(), true)).thenCompose(data -> queries.submit(data, query));
    }

    /** Runs the query of a remote client, which gets its data from {@link #currentRead}. */
    @Override
    public <Q extends @Nullable Object> CompletableFuture<Q> read(ReadLevel level, Supplier<? extends Q> query) {
        return query(level, call -> {
            CURRENT_READ.set(call);
            try {
                return query.get();
            } finally {
                CURRENT_READ.remove();
            }
        });
    }

    /** Returns the call of the {@link #read} that this thread runs. */
    public static UserCall currentRead() {
        return requireNonNull(CURRENT_READ.get());
    }

    /** Fails the open calls, after the node has been closed. */
    public void endCalls() {
        waiters.close();
        queries.close();
    }
}
