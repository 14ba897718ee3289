package io.jangada.testkit.sim.node;

import io.jangada.api.Leadership;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.state.SimCommand;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;

/** A job of {@code whileLeading} that checks its start, its end and the terms of its commands. */
final class SimLeaderJob {
    private static final String PROMISE = "LeaderJobs";

    private final SimWorld world;
    private final ObservedProcess process;
    private final SimProposals proposals;
    private final SimRandom chance;
    private final List<Leadership<Long>> started = new ArrayList<>();
    /** The term that has started and not ended; 0 if there is none. */
    private long activeTerm;

    SimLeaderJob(SimWorld world, ObservedProcess process, SimProposals proposals, SimRandom chance) {
        this.world = world;
        this.process = process;
        this.proposals = proposals;
        this.chance = chance;
    }

    void start(Leadership<Long> leadership) {
        long term = leadership.term();
        long applied = process.node().status().appliedIndex();
        if (activeTerm != 0 || started.stream().anyMatch(earlier -> earlier.term() >= term)) {
            process.report(
                    PROMISE, "starts its job in term " + term + " twice, or before the end of term " + activeTerm);
        } else if (applied <= world.checks().committed() && world.checks().committedTerm(applied) != term) {
            process.report(PROMISE, "starts its job in term " + term + " with the state of index " + applied);
        }
        started.add(leadership);
        activeTerm = term;
        leadership.ended().thenRun(() -> activeTerm = 0);
    }

    /** Proposes a command, also for a leadership that has ended. */
    void propose() {
        if (started.isEmpty()) {
            return;
        }
        Leadership<Long> leadership = chance.chance(0.8) ? started.get(started.size() - 1) : chance.pick(started);
        byte[] command = proposals.next(SimCommand.Kind.NOTE, 0, new byte[0]);
        proposals.track(process, command, leadership.propose(command));
        world.bound().bind(SimCommand.decode(command).serial(), leadership.term());
    }

    /** Returns why the job does not match the role of its node; empty if it does. */
    String reasonToWait() {
        return activeTerm == process.host().ledTerm()
                ? ""
                : "node " + process.id() + " runs the job of term " + activeTerm;
    }
}
