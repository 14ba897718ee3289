package io.jangada;

import static io.jangada.rig.Outcomes.backUp;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Nodes that keep no entries before a snapshot. */
final class Nodes extends RealRig {
    Nodes() {
        super(new LocalNetwork());
    }

    /** Closes all nodes, and starts an only member. */
    <R> RaftNode<R> restart(StateMachine<R> machine) throws IOException {
        stopAll();
        return start(1, Jangada.builder(machine));
    }

    <R> RaftNode<R> start(int id, Jangada<R> builder) throws IOException {
        return start(connect(builder)
                .self(id, address(id))
                .directory(path("n" + id))
                .snapshotLimits(SnapshotLimits.DEFAULT.withTrailingEntries(0)));
    }

    Path export(RaftNode<?> node) throws Exception {
        return Files.write(path("backup"), backUp(node));
    }
}
