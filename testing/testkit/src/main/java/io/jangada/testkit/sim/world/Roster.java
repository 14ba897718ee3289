package io.jangada.testkit.sim.world;

import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.Harm;
import io.jangada.testkit.sim.SimRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/** The nodes of a simulation and their settings: initial membership, witnesses, priorities, releases and options. */
public final class Roster {
    private final FaultPlan plan;
    private final SimRandom chance;
    private final List<NodeId> ids;
    private final Set<NodeId> witnesses = new HashSet<>();
    /** The nodes that run the last release instead of this one, after each upgrade or rollback. */
    private final List<Set<NodeId>> onLastRelease = new ArrayList<>();

    private final Membership initial;
    private final int promotionRounds;

    Roster(FaultPlan plan, SimRandom chance) {
        this.plan = plan;
        this.chance = chance;
        this.ids = LongStream.rangeClosed(1, plan.nodes() + plan.operations().spares())
                .mapToObj(NodeId::of)
                .toList();
        List<NodeId> first = ids.subList(0, plan.nodes());
        if (plan.has(Activity.WITNESSES)) {
            drawWitnesses(first);
        }
        Map<NodeId, MemberInfo> infos = new TreeMap<>();
        first.forEach(node -> infos.put(node, describe(node, "")));
        this.initial = Membership.ofVoters(infos);
        onLastRelease.add(Set.copyOf(ids.stream()
                .filter(node -> plan.has(Activity.MIXED_VERSIONS) && chance.chance(0.3))
                .toList()));
        this.promotionRounds = chance.pick(List.of(1, 3, Options.DEFAULT.promotionRounds()));
    }

    private void drawWitnesses(List<NodeId> first) {
        if (first.size() > 1 && (first.size() == ids.size() || chance.chance(0.6))) {
            witnesses.add(chance.pick(first));
        }
        for (NodeId spare : ids.subList(first.size(), ids.size())) {
            if (chance.chance(0.4)) {
                witnesses.add(spare);
            }
        }
    }

    /** Returns the initial nodes, followed by the nodes that may join. */
    public List<NodeId> ids() {
        return ids;
    }

    public Membership initial() {
        return initial;
    }

    public boolean isWitness(NodeId node) {
        return witnesses.contains(node);
    }

    /** Makes a node a witness. It must not have started yet. */
    public void addWitness(NodeId spare) {
        witnesses.add(spare);
    }

    /** Returns properties for this node, with a random priority unless it is a witness. */
    public MemberInfo describe(NodeId node, String address) {
        if (isWitness(node)) {
            return MemberInfo.witnessAt(address);
        }
        if (plan.has(Activity.NEVER_LEADS) && chance.chance(0.35)) {
            return new MemberInfo(address, MemberInfo.NEVER_LEADS, 0);
        }
        return new MemberInfo(address, plan.has(Activity.PRIORITIES) ? chance.below(4) : 0, 0);
    }

    /** Returns the configuration of a node whose data folder has this incarnation. */
    public RaftConfig config(NodeId node, Membership membership, long incarnation) {
        RaftConfig config = new RaftConfig(
                node, membership, plan.timing(), plan.limits(), snapshotLimits(node), options(incarnation));
        return plan.has(Fault.FULL_DISK) ? config.withFreesSpace(Roster::freesSpace) : config;
    }

    /** If snapshots are ruined, most nodes keep their whole log. As leaders, they send it instead. */
    private SnapshotLimits snapshotLimits(NodeId node) {
        SnapshotLimits limits = plan.operations().snapshots();
        boolean keepsLog = plan.decay().kinds().contains(Harm.RUINED_SNAPSHOT)
                && chance.fork("log of " + node).chance(0.65);
        return keepsLog ? limits.withTrailingEntries(Integer.MAX_VALUE) : limits;
    }

    /** Selects a part of the commands. The simulation does not depend on the space that they free. */
    private static boolean freesSpace(byte[] command) {
        return command.length % 3 == 0;
    }

    private Options options(long incarnation) {
        return new Options(
                !plan.has(Activity.NO_FORWARDING),
                plan.has(Activity.LEASE_READS),
                plan.operations().clockDriftPercent(),
                promotionRounds,
                incarnation,
                plan.has(Activity.EARLY_START));
    }

    /** Returns whether a node has the number of the last release. It runs the current code anyway. */
    public boolean runsLastRelease(NodeId node) {
        return onLastRelease.get(onLastRelease.size() - 1).contains(node);
    }

    /** Upgrades or rolls back some of the nodes that restart. Returns whether it has changed this one. */
    public boolean restarts(NodeId node) {
        if (!plan.has(Activity.MIXED_VERSIONS) || !chance.chance(runsLastRelease(node) ? 0.6 : 0.3)) {
            return false;
        }
        Set<NodeId> next = new HashSet<>(onLastRelease.get(onLastRelease.size() - 1));
        if (!next.remove(node)) {
            next.add(node);
        }
        return onLastRelease.add(next);
    }

    /** Returns a later test whether these nodes have all had this release at one moment since this call. */
    public BooleanSupplier watchUpgrade(List<NodeId> nodes) {
        int from = onLastRelease.size() - 1;
        return () -> onLastRelease.stream().skip(from).anyMatch(last -> Collections.disjoint(last, nodes));
    }
}
