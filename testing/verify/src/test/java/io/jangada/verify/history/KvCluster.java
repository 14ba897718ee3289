package io.jangada.verify.history;

import static java.util.Objects.requireNonNull;

import io.jangada.core.RaftStatus;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.Machine;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimProcess;
import io.jangada.testkit.sim.SimRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The members of a simulated cluster, each with its latest process. A stopped process stays until the next start: it
 * never answers, like a server that clients cannot reach.
 */
final class KvCluster implements SimProcess.Factory, ClientTime {
    private static final String ADDRESS = "peers=http://localhost:1";

    private final PlantedBug bug;
    private final FaultPlan plan;
    private final SimRandom chance;
    private final ServerConfig config;
    private final SmallIndexes smallIndexes;
    private final Map<NodeId, KvMember> members = new TreeMap<>();
    private final IdentityHashMap<MembershipAt, MembershipAt> described = new IdentityHashMap<>();
    private final Map<NodeId, Long> joinedNanos = new HashMap<>();
    private final Map<NodeId, Long> neededIndexes = new HashMap<>();
    private final NavigableMap<Long, Long> electionsByTerm = new TreeMap<>();
    private final ChangeLog changes = new ChangeLog();
    private final List<String> violations = new ArrayList<>();
    private final Map<String, Long> checks = new TreeMap<>();
    private Function<NodeId, KvMember.Resources> resources;
    private Scheduler scheduler = new Scheduler();
    private Consumer<KvMember> rebuilding = member -> {};

    KvCluster(PlantedBug bug, FaultPlan plan, SimRandom chance) {
        this.bug = bug;
        this.plan = plan;
        this.chance = chance;
        long millis = timeoutNanos() / 1_000_000;
        Settings settings = new Settings();
        Map.of(
                        Setting.REQUEST_TIMEOUT,
                        plan.timing().equals(KvSimulation.LONG_TIMEOUTS)
                                ? "5000"
                                : "" + chance.between(2 * millis, 5 * millis),
                        Setting.AUTO_COMPACTION_RETENTION,
                        chance.chance(0.5) ? "0" : chance.between(millis, 5 * millis) + "ms",
                        Setting.QUOTA_BACKEND_BYTES,
                        chance.chance(0.85) ? "0" : "" + chance.between(2_000, 8_000))
                .forEach((setting, value) -> settings.put(setting, value, "the seed"));
        this.config = ConfigReader.read(null, settings, Map.of());
        this.smallIndexes = new SmallIndexes(this);
        this.resources = _ -> new KvMember.Resources(config, smallIndexes.memory(), () -> Long.MAX_VALUE);
    }

    /** Gives later processes other limits than those of the seed. */
    void useResources(Function<NodeId, KvMember.Resources> ofMember) {
        resources = ofMember;
    }

    @Override
    public SimProcess start(Machine machine) {
        KvMember started =
                new KvMember(machine, this, resources.apply(machine.config().self()));
        members.put(started.id(), started);
        rebuilding.accept(started);
        return started;
    }

    /** Replaces the addresses that the simulator's operator gives to members by those of servers. */
    MembershipAt described(MembershipAt latest) {
        return described.computeIfAbsent(latest, _ -> {
            Membership all = latest.membership();
            SortedMap<NodeId, MemberInfo> info = new TreeMap<>(all.info());
            all.members().stream()
                    .filter(id -> !all.infoOf(id).address().contains("peers="))
                    .forEach(id -> info.put(id, MemberInfo.at(ADDRESS)));
            return new MembershipAt(
                    latest.index(),
                    new Membership(
                            all.voters(), all.learners(), all.outgoing(), all.promotions(), info, all.identity()));
        });
    }

    void observe(RaftStatus raft) {
        if (!raft.leader().isNone() && joinedNanos.putIfAbsent(raft.self(), now()) == null) {
            rebuilding.accept(requireNonNull(members.get(raft.self())));
        }
        if (raft.leads() && electionsByTerm.ceilingKey(raft.term()) == null) {
            electionsByTerm.put(raft.term(), now());
        }
    }

    /** Returns the file {@code NEEDED} of each member. */
    Map<NodeId, Long> neededIndexes() {
        return neededIndexes;
    }

    void lostLeader(KvMember member) {
        rebuilding.accept(member);
    }

    long joinedNanos(NodeId member) {
        return joinedNanos.getOrDefault(member, Long.MAX_VALUE);
    }

    /** Returns the times at which a member reported that it leads in a new term. */
    List<Long> elections() {
        return List.copyOf(electionsByTerm.values());
    }

    /** Counts a check, and records a violation unless it holds. */
    void require(boolean holds, String checker, Supplier<String> violation) {
        checks.merge(checker, 1L, Long::sum);
        if (!holds) {
            violations.add(checker + ": " + violation.get() + ", at " + now() / 1_000_000 + " ms");
        }
    }

    /** Sets an action for each member that restarts, joins or loses its leader. */
    void whenRebuilding(Consumer<KvMember> action) {
        rebuilding = action;
    }

    void useTime(Scheduler ofSimulation) {
        scheduler = ofSimulation;
    }

    @Override
    public long now() {
        return scheduler.now();
    }

    @Override
    public void after(long delayNanos, Runnable action) {
        scheduler.after(delayNanos, action);
    }

    /** Returns the longest election timeout. */
    long timeoutNanos() {
        return plan.timing().electionTimeoutMaxNanos();
    }

    /** Returns a random member; mostly one that knows a leader, so that clients make progress. */
    KvMember pick() {
        List<KvMember> connected = members.values().stream()
                .filter(member -> !member.node().status().raft().leader().isNone())
                .toList();
        return chance.pick(connected.isEmpty() || chance.chance(0.3) ? members() : connected);
    }

    List<KvMember> members() {
        return List.copyOf(members.values());
    }

    PlantedBug bug() {
        return bug;
    }

    FaultPlan plan() {
        return plan;
    }

    SimRandom chance() {
        return chance;
    }

    ServerConfig config() {
        return config;
    }

    SmallIndexes smallIndexes() {
        return smallIndexes;
    }

    ChangeLog changes() {
        return changes;
    }

    List<String> violations() {
        return violations;
    }

    Map<String, Long> checks() {
        return checks;
    }
}
