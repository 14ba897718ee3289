package io.jangada.node;

import io.jangada.api.GroupId;
import io.jangada.api.ReadLevel;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.Raft;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.Effects;
import io.jangada.core.step.Event;
import io.jangada.core.step.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The workers of a node without its loop: they carry out effects that a test creates itself. */
final class EffectHarness {
    static final NodeId SELF = NodeId.of(1);
    static final Membership MEMBERSHIP = Membership.ofVoters(SELF, NodeId.of(2), NodeId.of(3));

    final MemoryStorage storage = new MemoryStorage();
    final MemorySnapshots snapshots = new MemorySnapshots();
    final Group.RecordingMachine machine = new Group.RecordingMachine();
    final Inbox<String> inbox = new Inbox<>(64);
    final List<Message> sent = new ArrayList<>();
    final List<Membership> reportedMemberships = new ArrayList<>();
    final OpenRequests<String> requests;
    final Workers<String> workers;
    final RaftStatus status;
    long nowNanos = 1_000_000;

    private final EffectExecutor<String> executor;
    private long nextSequence = 1;

    EffectHarness() {
        NodeConfig config = NodeConfig.of(RaftConfig.of(SELF, MEMBERSHIP));
        LocalNode.Ports ports = new LocalNode.Ports(storage, snapshots, transport(), () -> nowNanos);
        Recovery recovery = Recovery.of(storage.recovered(), snapshots.newest(), new LogPosition(0, 0));
        Raft raft = Raft.start(config.raft(), recovery.recovered(), 1, nowNanos);
        status = raft.status();
        Monitor monitor = new Monitor(new Observers(Runnable::run), new Meters(ports.clock()));
        SnapshotWriter writer = new SnapshotWriter(snapshots, inbox, monitor);
        SnapshotTrigger trigger = new SnapshotTrigger(
                machine, snapshots, SnapshotPolicy.ON_REQUEST, writer, raft.membershipAt(0), recovery);
        workers = new Workers<>(
                new Journal(storage, inbox, monitor.meters(), () -> 0),
                new Applier<>(machine, ports, inbox, trigger, recovery, monitor.meters()),
                new BackgroundWorker(storage, snapshots, inbox, monitor),
                writer,
                monitor);
        requests = new OpenRequests<>(config, 1);
        executor = new EffectExecutor<>(config, raft, ports.transport(), workers, requests, 0);
    }

    private Transport transport() {
        return new Transport() {
            @Override
            public void register(GroupId group, MessageReceiver receiver) {}

            @Override
            public void send(GroupId group, Message message) {
                sent.add(message);
            }

            @Override
            public void members(GroupId group, Membership membership) {
                reportedMemberships.add(membership);
            }

            @Override
            public void close() {}
        };
    }

    /** Writes the commands {@code from..to} of term 1 to the log. Each is named after its index. */
    void write(long from, long to) {
        List<Entry> entries = new ArrayList<>();
        for (long index = from; index <= to; index++) {
            entries.add(Entry.command(index, 1, Group.bytes("c" + index)));
        }
        storage.write(new WriteBatch(nextSequence++, null, WriteBatch.KEEP_ALL, entries));
    }

    void carryOut(Effects effects) {
        executor.execute(effects, nowNanos);
    }

    void runAll() {
        workers.all().forEach(worker -> worker.runOnce(nowNanos));
    }

    /** Returns a proposal that a leader has appended at this index. */
    Request.Propose<String> proposalAt(long index) {
        Request.Propose<String> proposal = new Request.Propose<>(
                Group.bytes("c" + index), null, Long.MAX_VALUE, new AppendListeners(Runnable::run));
        requests.add(proposal);
        proposal.submitted(1, nowNanos);
        Effects effects = new Effects();
        effects.appended(proposal.id, index, 1);
        carryOut(effects);
        return proposal;
    }

    <Q> Request.Read<Q> read(ReadLevel level, Supplier<Q> query) {
        Request.Read<Q> read = new Request.Read<>(level, query, nowNanos + 1_000_000_000L);
        requests.add(read, nowNanos);
        read.submitted(1, nowNanos);
        return read;
    }

    /** Returns the events that the loop would pass to the core. */
    List<Event> events() {
        List<Event> events = new ArrayList<>();
        for (Inbox.Report report = inbox.pollReport(); report != null; report = inbox.pollReport()) {
            if (report instanceof Inbox.CoreEvent happened) {
                events.add(happened.event());
            } else {
                throw new AssertionError("an unexpected report: " + report);
            }
        }
        return events;
    }
}
