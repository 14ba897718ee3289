package io.jangada.labs.kv;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.RaftStatus;
import io.jangada.labs.ApplyMsg;
import io.jangada.labs.LabFailure;
import io.jangada.labs.LabRaft;
import io.jangada.labs.LabService;
import io.jangada.labs.LabState;
import io.jangada.labs.LabTime;
import io.jangada.labs.Persister;
import io.jangada.labs.Rpc;
import io.jangada.labs.Start;
import io.jangada.session.SessionReply;
import io.jangada.testkit.sim.SimRandom;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The key-value service of one server. It passes each client request, including gets, to Raft as a command, and replies
 * when the command is applied.
 *
 * <p>Each command begins with a unique tag. It identifies the command if another one is applied at the expected index.
 * The rest of a command is not unique: two clients that open a session in the same millisecond send the same bytes.
 */
final class KvServer implements LabService {
    /** The value of {@link Rules#maxRaftState} that disables snapshots. */
    static final int NO_SNAPSHOTS = -1;

    private static final int TAG_BYTES = Long.BYTES;
    /** The approximate size of a log entry without its command. */
    private static final int ENTRY_BYTES = 24;

    /**
     * The configuration of a server.
     *
     * @param maxRaftState the size in bytes at which a snapshot should reduce the persistent Raft state, or
     *     {@link #NO_SNAPSHOTS}
     */
    record Rules(LabTime time, int maxRaftState) {}

    private final Rules rules;
    private final StateMachine<SessionReply<String>> machine;
    private final SimRandom tags;
    private final PendingRequests pending;
    private volatile @Nullable LabRaft raft;
    private long lastApplied;
    /**
     * The growth of the persistent Raft state since its last check or snapshot. Checking it after each command would
     * take longer than the command.
     */
    private long grownBytes;

    /** Creates the service. {@code machine} must be new; it restores the snapshot in the persister. */
    KvServer(Rules rules, StateMachine<SessionReply<String>> machine, SimRandom tags, Persister persister) {
        this.rules = rules;
        this.machine = machine;
        this.tags = tags;
        byte[] saved = persister.readSnapshot();
        if (saved.length > 0) {
            restore(persister.snapshotIndex(), saved);
        }
        this.pending = new PendingRequests(lastApplied);
    }

    @Override
    public void attached(LabRaft attached) {
        raft = attached;
        attached.onStatusChange(status -> {
            RaftStatus present = status.raft();
            pending.leadership(present.term(), present.leads());
        });
    }

    @Override
    public void handle(Rpc request, Consumer<Rpc> reply) {
        LabRaft present = raft;
        if (present == null) {
            reply.accept(KvReply.encode(new KvReply.WrongLeader()));
            return;
        }
        long tag = nextTag();
        byte[] command = ByteBuffer.allocate(TAG_BYTES + request.bytes().length)
                .putLong(tag)
                .put(request.bytes())
                .array();
        pending.requestStarted();
        present.startLater(command)
                .thenAccept(start -> started(present, start, tag, answer -> reply.accept(KvReply.encode(answer))))
                .whenComplete((nothing, thrown) -> {
                    if (thrown != null) {
                        rules.time().fail(thrown);
                    }
                });
    }

    private synchronized long nextTag() {
        return tags.next();
    }

    private void started(LabRaft present, Start start, long tag, Consumer<KvReply> answer) {
        if (!start.isLeader()) {
            pending.requestRejected();
            answer.accept(new KvReply.WrongLeader());
            return;
        }
        pending.add(new PendingRequests.Client(start.index(), start.term(), tag, answer));
        // The leadership may have ended before this request was added.
        LabState state = present.getState();
        pending.leadership(state.term(), state.isLeader());
    }

    @Override
    public void accept(ApplyMsg message) {
        if (message.snapshotValid()) {
            restore(message.snapshotIndex(), message.snapshot());
            pending.covered(lastApplied);
        } else {
            apply(message.commandIndex(), message.command());
        }
    }

    private void apply(long index, byte[] tagged) {
        if (index != lastApplied + 1) {
            throw new LabFailure("a server received command " + index + " after " + lastApplied);
        }
        lastApplied = index;
        long tag = ByteBuffer.wrap(tagged).getLong();
        SessionReply<String> reply = machine.apply(index, 0, Arrays.copyOfRange(tagged, TAG_BYTES, tagged.length));
        machine.batchApplied(index);
        pending.applied(index, tag, KvReply.of(reply));
        grownBytes += tagged.length + ENTRY_BYTES;
        snapshotIfLarge();
    }

    private void snapshotIfLarge() {
        LabRaft present = raft;
        int enough = rules.maxRaftState() / 4 * 3;
        if (rules.maxRaftState() == NO_SNAPSHOTS || grownBytes < enough || present == null) {
            return;
        }
        int saved = present.persistBytes();
        if (saved < enough) {
            grownBytes = saved;
        } else {
            grownBytes = 0;
            present.snapshot(lastApplied, snapshot());
        }
    }

    private byte[] snapshot() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Optional<StateSnapshot> held = machine.snapshot();
        try (StateSnapshot snapshot = held.orElseThrow()) {
            snapshot.writeTo(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write a snapshot to memory", e);
        }
        return bytes.toByteArray();
    }

    private void restore(long index, byte[] snapshot) {
        if (index <= lastApplied) {
            throw new LabFailure("a server received a snapshot up to command " + index + " after " + lastApplied);
        }
        try {
            machine.restore(index, 0, new ByteArrayInputStream(snapshot));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the snapshot up to command " + index, e);
        }
        lastApplied = index;
        grownBytes = 0;
    }
}
