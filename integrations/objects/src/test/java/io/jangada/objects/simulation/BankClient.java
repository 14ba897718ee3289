package io.jangada.objects.simulation;

import io.jangada.api.error.NotLeaderException;
import io.jangada.core.model.NodeId;
import io.jangada.objects.Command;
import io.jangada.objects.SimulatedClient;
import io.jangada.objects.simulation.BankProgram.Order;
import io.jangada.objects.simulation.BankProgram.Receipt;
import io.jangada.objects.simulation.BankReleases.Ledger;
import io.jangada.session.Proposer;
import io.jangada.session.SessionReply;
import io.jangada.testkit.virtual.VirtualProcess;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A remote client, which survives all faults. It sends to changing members, over links that lose and delay. */
final class BankClient implements Proposer<byte[]> {
    private static final NodeId ID = NodeId.of(1_000);

    private final SimulatedClient<Ledger> calls;
    private final TransactionRun run;
    private final VirtualProcess process;
    private BankProcess member;
    private int openCalls;

    BankClient(TransactionRun run) {
        this.run = run;
        process = new VirtualProcess(run.time);
        member = run.anyMember();
        calls = new SimulatedClient<>(member.builder(true), this, process);
    }

    CompletableFuture<Receipt> execute(Order order) {
        CompletableFuture<Receipt> result = execute(null, order.command());
        run.history.called(this, order, result);
        result.thenRun(() -> run.history.seen.add("remote client"));
        return result;
    }

    <R> CompletableFuture<R> execute(@Nullable String key, Command<Ledger, R> command) {
        openCalls++;
        CompletableFuture<R> result = calls.execute(key, command);
        result.whenComplete((value, failure) -> openCalls--);
        return result;
    }

    boolean isIdle() {
        return openCalls == 0;
    }

    @Override
    public CompletableFuture<SessionReply<byte[]>> propose(byte[] command) {
        throw new UnsupportedOperationException("A session always sets a timeout");
    }

    @Override
    public CompletableFuture<SessionReply<byte[]>> propose(byte[] command, Duration timeout) {
        member = run.random.chance(0.3) || !member.process.isAlive() ? run.anyMember() : member;
        BankProcess server = member;
        if (!server.process.isAlive()) {
            return CompletableFuture.failedFuture(new NotLeaderException("The connection was refused"));
        }
        NodeId id = server.folder.id();
        CompletableFuture<SessionReply<byte[]>> result = new CompletableFuture<>();
        run.network.send(
                ID,
                id,
                server.process,
                () -> SimulatedClient.serve(server.replica, command, timeout)
                        .whenComplete((reply, why) -> run.network.send(id, ID, process, () -> {
                            boolean _ = why == null ? result.complete(reply) : result.completeExceptionally(why);
                        })));
        return result;
    }
}
