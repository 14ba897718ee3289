package io.jangada.node.loop;

import io.jangada.api.GroupId;
import io.jangada.api.ReadLevel;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.protocol.Raft;
import io.jangada.core.step.WriteBatch;
import io.jangada.node.Group;
import io.jangada.node.LocalNode;
import io.jangada.node.MemorySnapshots;
import io.jangada.node.MemoryStorage;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.Worker;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.StartState;
import io.jangada.node.apply.Stores;
import io.jangada.node.compare.LocalDigests;
import io.jangada.node.disk.BackgroundWorker;
import io.jangada.node.disk.Journal;
import io.jangada.node.disk.SnapshotWorker;
import io.jangada.node.folder.FolderMarks;
import io.jangada.node.life.Connections;
import io.jangada.node.observe.Meters;
import io.jangada.node.observe.Observers;
import io.jangada.node.request.AppendListeners;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.OpenRequests;
import io.jangada.node.request.Request;
import io.jangada.node.request.RequestFuture;
import io.jangada.node.thread.Outbox;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** The workers of a node without its loop: they carry out effects that a test creates itself. */
public final class EffectHarness {
    static final NodeId SELF = NodeId.of(1);
    static final Membership MEMBERSHIP = Membership.ofVoters(SELF, NodeId.of(2), NodeId.of(3));

    final MemoryStorage storage = new MemoryStorage();
    final MemorySnapshots snapshots = new MemorySnapshots();
    final Group.RecordingMachine machine = new Group.RecordingMachine();
    public final Inbox<String> inbox = new Inbox<>(64);
    final List<Message> sent = new ArrayList<>();
    final List<Membership> reportedMemberships = new ArrayList<>();
    public final OpenRequests<String> requests;
    final Journal journal;
    final Applier<String> applier;
    final BackgroundWorker background;
    public final RaftStatus status;
    public long nowNanos = 1_000_000;

    private final List<Worker> workers;
    private final EffectExecutor<String> executor;
    private long nextSequence = 1;

    public EffectHarness() {
        NodeConfig config = NodeConfig.of(RaftConfig.of(SELF, MEMBERSHIP));
        LocalNode.Ports ports = new LocalNode.Ports(storage, snapshots, transport(), () -> nowNanos);
        StartState recovery = StartState.of(storage.recovered(), snapshots.newest(), new LogPosition(0, 0));
        Raft raft = Raft.start(config.raft(), recovery.recovered(), 1, nowNanos);
        status = raft.status();
        // The core must know the terms of the entries that tests commit. The applier reads them from the storage.
        List<Entry> terms = LongStream.rangeClosed(1, 20)
                .mapToObj(index -> Entry.noOp(index, 1))
                .toList();
        raft.receive(new AppendRequest(NodeId.of(2), SELF, 1, 0, 0, terms, 0), nowNanos, new Effects());
        raft.step(new Event.Persisted(1), nowNanos, new Effects());
        raft.releaseDurableEntries();
        Observers observers = new Observers(Runnable::run);
        Meters meters = new Meters(ports.clock(), null);
        LocalDigests digests = new LocalDigests(machine, inbox::wake, ports.clock());
        Stores stores = new Stores(storage, snapshots, ports.clock());
        background = new BackgroundWorker(stores.log(), snapshots, inbox, observers, meters);
        FolderMarks marks = new FolderMarks(null, background::submit, inbox);
        SnapshotWorker writer = new SnapshotWorker(snapshots, inbox, observers, meters, digests, null);
        journal = new Journal(storage, inbox, meters, () -> 0);
        var used = new Applier.Parts(stores, marks, digests, writer, meters);
        applier = new Applier<>(
                config.withSnapshots(SnapshotPolicy.ON_REQUEST), machine, recovery, raft.membershipAt(0), inbox, used);
        Connections connections =
                new Connections(config.group(), raft, ports.transport(), inbox, (notice, outbox) -> false);
        workers = List.of(journal, applier, background, writer);
        requests = new OpenRequests<>(config, 1);
        executor = new EffectExecutor<>(config, raft, connections, journal, applier, background, requests);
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

    public void carryOut(Effects effects) {
        Outbox outbox = new Outbox();
        executor.handOverTo(outbox);
        executor.execute(effects, message -> message, this::handle, nowNanos);
        outbox.handOver();
    }

    private void handle(Object effect) {
        if (effect instanceof Effects.ReadChunk chunk) {
            background.readChunk(chunk);
        }
    }

    public void runAll() {
        workers.forEach(worker -> worker.runOnce(nowNanos));
    }

    /** Returns a proposal that a leader has appended at this index. */
    Request.Propose<String> proposalAt(long index) {
        Request.Propose<String> proposal = new Request.Propose<>(
                Group.bytes("c" + index),
                null,
                new AppendListeners(Runnable::run),
                new RequestFuture<>(),
                0,
                Long.MAX_VALUE);
        requests.add(proposal);
        proposal.submitted(1, nowNanos);
        Effects effects = new Effects();
        effects.appended(proposal.id, index, 1);
        carryOut(effects);
        return proposal;
    }

    public <Q> Request.Read<Q> read(ReadLevel level, Supplier<Q> query) {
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
