package io.jangada.labs.raft;

import io.jangada.labs.ApplyMsg;
import io.jangada.labs.LabFailure;
import io.jangada.labs.LabRaft;
import io.jangada.labs.LabService;
import io.jangada.labs.LabTime;
import io.jangada.labs.Persister;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The service of the Raft labs with snapshots. It takes a snapshot of all commands so far after the 9th, 19th, 29th, …
 * command.
 */
final class SnapshotService implements LabService {
    private static final int INTERVAL = 10;

    private final LabTime time;
    private final AppliedCommands.ServerRun applied;
    private final int server;
    private @Nullable LabRaft raft;
    private long lastApplied;

    SnapshotService(LabTime time, AppliedCommands appliedCommands, int server, Persister persister) {
        this.time = time;
        this.applied = appliedCommands.startRun(server);
        this.server = server;
        byte[] saved = persister.readSnapshot();
        if (saved.length > 0) {
            restore(saved, persister.snapshotIndex());
        }
    }

    @Override
    public void attached(LabRaft attached) {
        raft = attached;
    }

    @Override
    public void accept(ApplyMsg message) {
        try {
            if (message.snapshotValid()) {
                restore(message.snapshot(), message.snapshotIndex());
            } else if (message.commandValid()) {
                apply(message.commandIndex(), ScenarioCommand.of(message.command()));
            }
        } catch (LabFailure e) {
            time.fail(e);
        }
    }

    /** Records the next command. */
    void apply(long index, ScenarioCommand command) {
        if (index != lastApplied + 1) {
            throw new LabFailure("server " + server + " received index " + index + " after " + lastApplied);
        }
        applied.command(index, command);
        lastApplied = index;
        if ((index + 1) % INTERVAL == 0 && raft != null) {
            raft.snapshot(index, encode(index, applied.upTo(index)));
        }
    }

    /** Replaces all commands by those of a snapshot, which must cover more. */
    void restore(byte[] snapshot, long index) {
        ByteBuffer source = ByteBuffer.wrap(snapshot);
        if (source.remaining() < Long.BYTES) {
            throw new LabFailure("server " + server + " received a snapshot of " + snapshot.length + " bytes");
        }
        long inside = source.getLong();
        if (inside != index) {
            throw new LabFailure(
                    "server " + server + " received a snapshot up to " + inside + " with the index " + index);
        }
        if (index <= lastApplied) {
            throw new LabFailure("server " + server + " received a snapshot up to " + index + " after " + lastApplied);
        }
        List<ScenarioCommand> commands = decode(source);
        if (commands.size() != index) {
            throw new LabFailure("server " + server + " received a snapshot up to " + index + " with " + commands.size()
                    + " commands");
        }
        applied.replacedBy(commands);
        lastApplied = index;
    }

    private List<ScenarioCommand> decode(ByteBuffer source) {
        try {
            List<ScenarioCommand> commands = new ArrayList<>();
            while (source.hasRemaining()) {
                byte[] command = new byte[source.getInt()];
                source.get(command);
                commands.add(ScenarioCommand.of(command));
            }
            return commands;
        } catch (BufferUnderflowException e) {
            throw new LabFailure("server " + server + " received a snapshot that ends within a command");
        }
    }

    /** Encodes a snapshot of these commands, the last of which has this index. */
    static byte[] encode(long index, List<ScenarioCommand> commands) {
        int size = Long.BYTES;
        for (ScenarioCommand command : commands) {
            size += Integer.BYTES + command.bytes().length;
        }
        ByteBuffer target = ByteBuffer.allocate(size).putLong(index);
        for (ScenarioCommand command : commands) {
            byte[] bytes = command.bytes();
            target.putInt(bytes.length).put(bytes);
        }
        return target.array();
    }
}
