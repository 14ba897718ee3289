package io.jangada.labs.raft;

import io.jangada.labs.LabFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The commands that the servers have applied, with the checks for each new one: all servers apply the same command at
 * the same index, and without gaps. Thread-safe.
 *
 * <p>Applied commands are remembered across all crashes, which is stricter than the course. After a restart, a server
 * must apply or restore all commands again.
 */
final class AppliedCommands {
    private final Map<Long, ScenarioCommand> firstApplied = new HashMap<>();
    private final List<ServerRun> currentRuns = new ArrayList<>();
    private long highest;

    AppliedCommands(int servers) {
        for (int server = 0; server < servers; server++) {
            currentRuns.add(new ServerRun(server));
        }
    }

    /**
     * Records a start of a server, with no applied commands. Late commands of its previous run are still checked, but
     * not counted.
     */
    synchronized ServerRun startRun(int server) {
        ServerRun run = new ServerRun(server);
        currentRuns.set(server, run);
        return run;
    }

    /** The commands that one server has applied since its start. */
    final class ServerRun {
        private final int server;
        private final Map<Long, ScenarioCommand> commands = new HashMap<>();

        private ServerRun(int server) {
            this.server = server;
        }

        /** Records a command that the server has applied. It must have applied or restored the previous one. */
        void command(long index, ScenarioCommand command) {
            synchronized (AppliedCommands.this) {
                requireSame(server, index, command);
                if (index > 1 && !commands.containsKey(index - 1)) {
                    throw new LabFailure(
                            "server " + server + " applied index " + index + " without index " + (index - 1));
                }
                commands.put(index, command);
                highest = Math.max(highest, index);
            }
        }

        /** Replaces the server's commands by those of a snapshot, from index 1. */
        void replacedBy(List<ScenarioCommand> restored) {
            synchronized (AppliedCommands.this) {
                commands.clear();
                for (ScenarioCommand command : restored) {
                    command(commands.size() + 1L, command);
                }
            }
        }

        /** Returns the server's commands from index 1 to this one. */
        List<ScenarioCommand> upTo(long index) {
            synchronized (AppliedCommands.this) {
                List<ScenarioCommand> all = new ArrayList<>();
                for (long i = 1; i <= index; i++) {
                    ScenarioCommand command = commands.get(i);
                    if (command == null) {
                        throw new LabFailure("server " + server + " cannot make a snapshot up to index " + index
                                + ": it has no command at index " + i);
                    }
                    all.add(command);
                }
                return all;
            }
        }

        private boolean has(long index) {
            return commands.containsKey(index);
        }
    }

    private void requireSame(int server, long index, ScenarioCommand command) {
        ScenarioCommand before = firstApplied.putIfAbsent(index, command);
        if (before != null && !before.equals(command)) {
            throw new LabFailure("server " + server + " applied " + command + " at index " + index + ", where " + before
                    + " was applied before");
        }
    }

    /** Returns the number of servers that have applied a command at this index, and the command. */
    synchronized Committed committed(long index) {
        int servers = 0;
        for (ServerRun run : currentRuns) {
            servers += run.has(index) ? 1 : 0;
        }
        return new Committed(servers, Optional.ofNullable(firstApplied.get(index)));
    }

    record Committed(int servers, Optional<ScenarioCommand> command) {}

    /** Returns the highest index that any server has applied. */
    synchronized long highest() {
        return highest;
    }
}
