package io.jangada.objects;

import io.jangada.api.ReadLevel;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.session.SessionReply;
import io.jangada.testkit.virtual.VirtualNode;
import io.jangada.testkit.virtual.VirtualProcess;
import java.util.concurrent.CompletableFuture;

/** One process of a member in virtual time, with one release of the classes. */
final class SimulatedMember<S extends Releases.Ledger> {
    private static final long MILLI = 1_000_000;

    final NodeId id;
    final ObjectMember<S> object;
    final VirtualProcess process;

    SimulatedMember(UpgradeRun run, NodeId id, VirtualNode host, ObjectModel<S> model) {
        this.id = id;
        process = new VirtualProcess(run.time);
        process.shiftWallClock(100 * id.value());
        RaftConfig raft = new RaftConfig(
                id,
                UpgradeRun.MEMBERS,
                Timing.DEFAULT,
                Limits.DEFAULT,
                SnapshotLimits.DEFAULT.withTrailingEntries(2),
                Options.DEFAULT);
        NodeConfig config =
                NodeConfig.of(raft).withSnapshots(new SnapshotPolicy(run.random.between(10, 200), Long.MAX_VALUE));
        ObjectMachine<S> machine = new ObjectMachine<>(model);
        LocalNode<SessionReply<byte[]>> node = host.start(process, config, machine.sessions);
        object = new ObjectMember<>(
                node,
                machine,
                ObjectMember.OPTIONS,
                process,
                (eventId, event) -> run.delivered(node, eventId, (Releases.Announced) event),
                task -> process.after(run.random.exponential(20 * MILLI), task));
        object.start();
    }

    CompletableFuture<?> execute(Command<?, ?> command) {
        return object.execute((Command<S, ?>) command, task -> process.after(0, task));
    }

    <R> CompletableFuture<R> read(Query<Releases.Ledger, R> query) {
        return object.read(ReadLevel.LINEARIZABLE, query, Runnable::run);
    }
}
