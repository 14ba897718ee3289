package io.jangada.labs.raft;

import io.jangada.labs.ApplyMsg;
import io.jangada.labs.LabFailure;
import io.jangada.labs.LabRaft;
import io.jangada.labs.LabService;
import io.jangada.labs.LabTime;

/** The service of the Raft labs without snapshots. It records and checks the applied commands. */
final class PlainService implements LabService {
    private final LabTime time;
    private final AppliedCommands.ServerRun applied;

    PlainService(LabTime time, AppliedCommands appliedCommands, int server) {
        this.time = time;
        this.applied = appliedCommands.startRun(server);
    }

    @Override
    public void attached(LabRaft raft) {
        // This service does not call Raft.
    }

    @Override
    public void accept(ApplyMsg message) {
        try {
            if (message.snapshotValid()) {
                throw new LabFailure("a service without snapshots received one: " + message);
            }
            applied.command(message.commandIndex(), ScenarioCommand.of(message.command()));
        } catch (LabFailure e) {
            time.fail(e);
        }
    }
}
