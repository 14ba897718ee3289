package io.jangada.verify.history;

import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.Machine;
import io.jangada.testkit.sim.SimProcess;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The members of a simulated cluster, each with its latest process. A stopped process stays until the next start: it
 * never answers, like a server that clients cannot reach.
 */
final class KvCluster implements SimProcess.Factory {
    private final PlantedBug bug;
    private final Map<NodeId, KvMember> members = new TreeMap<>();

    KvCluster(PlantedBug bug) {
        this.bug = bug;
    }

    @Override
    public SimProcess start(Machine machine) {
        KvMember started = new KvMember(machine, bug);
        members.put(machine.config().self(), started);
        return started;
    }

    List<KvMember> members() {
        return List.copyOf(members.values());
    }
}
