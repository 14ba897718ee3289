package io.jangada.testkit.sim.driver;

import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.storage.LogOptions;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.HostEvent;
import io.jangada.testkit.sim.SimProcess;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.node.SimClients;
import io.jangada.testkit.sim.node.SimNetwork;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Injects the faults of a plan, one after the other, until the cluster is healed. */
public final class FaultInjector {
    private static final List<Fault> SCHEDULED = List.of(
            Fault.RECONNECT,
            Fault.PARTITION,
            Fault.ONE_WAY_PARTITION,
            Fault.PARTIAL_PARTITION,
            Fault.ISOLATION,
            Fault.CRASH,
            Fault.CRASH_IN_WRITE,
            Fault.CRASH_IN_SNAPSHOT,
            Fault.WIPE,
            Fault.CRASH_ALL,
            Fault.CRASH_ALL_IN_WRITE,
            Fault.CRASH_LOOP,
            Fault.PAUSE,
            Fault.PAUSE_IN_TURN,
            Fault.FULL_DISK,
            Fault.CLOCK_JUMP);

    private final SimWorld world;
    private final SimNetwork network;
    private final List<SimNode> nodes;
    private final SimClients clients;
    private final SimRandom chance;
    private final SimRandom wipeChance;
    private final List<Fault> faults;
    /** The probability that a fault follows a critical moment. */
    private final double criticalMomentProbability;
    /** The probability that another fault follows at the same time. */
    private final double repeatProbability;

    private long nextCriticalNanos;
    private @Nullable SimNode target;
    private boolean stopped;
    private int cuts;

    public FaultInjector(SimWorld world, SimNetwork network, List<SimNode> nodes, SimClients clients) {
        this.world = world;
        this.network = network;
        this.nodes = nodes;
        this.clients = clients;
        this.chance = world.chance().fork("faults");
        this.wipeChance = world.chance().fork("impostors");
        this.faults = SCHEDULED.stream().filter(world.plan()::has).toList();
        this.criticalMomentProbability = chance.pick(List.of(0.0, 0.2, 0.6));
        this.repeatProbability = chance.pick(List.of(0.0, 0.4, 0.7));
    }

    public void start() {
        if (world.plan().has(Fault.CLOCK_DRIFT)) {
            world.stats().fault(Fault.CLOCK_DRIFT);
        }
        if (world.plan().has(Fault.FULL_DISK) && world.plan().has(Activity.HOSTS) && chance.chance(0.3)) {
            world.stats().host(HostEvent.SMALL_DISK, 1);
            victim().fillDisk(LogOptions.DEFAULT.reserveBytes() + chance.between(16 << 10, 256 << 10));
        }
        if (!faults.isEmpty()) {
            planNext();
            world.criticalMoments().addListener(id -> strikeSoon(SimNode.withId(id, nodes)));
            // The nodes that remain at the end have had no time to recover from this fault.
            long lastNanos = world.plan().chaosNanos() - shortDuration() * chance.between(1, 4);
            world.scheduler().at(lastNanos, () -> strikeAt(victim()));
        }
    }

    /** Schedules a fault shortly after a critical moment, often at the same node. */
    private void strikeSoon(SimNode node) {
        long now = world.scheduler().now();
        if (!stopped && now >= nextCriticalNanos && chance.chance(criticalMomentProbability)) {
            // Each fault creates new critical moments. The interval prevents an endless series.
            nextCriticalNanos = now + world.plan().faultIntervalNanos() / 2;
            world.scheduler().after(shortDuration() / chance.pick(List.of(1, 10, 100)), () -> {
                if (!stopped) {
                    strikeAt(chance.chance(0.5) ? node : victim());
                }
            });
        }
    }

    /** Ends all faults and connects the nodes. Stopped nodes do not restart. */
    public void heal() {
        stopped = true;
        world.trace().world(0, () -> "everything is healed");
        network.calm();
        network.heal();
        nodes.forEach(SimNode::calm);
        nodes.forEach(SimNode::resume);
    }

    private void planNext() {
        world.scheduler().after(1 + chance.exponential(world.plan().faultIntervalNanos()), () -> {
            if (!stopped) {
                strikeAt(victim());
                planNext();
            }
        });
    }

    /** Injects one or more faults, most of them at this node. */
    private void strikeAt(SimNode node) {
        target = node;
        clients.application().pipeline(node);
        do {
            strike(chance.pick(faults));
            // A fault can pause a turn, and the healing can happen during that pause.
        } while (!stopped && chance.chance(repeatProbability));
        target = null;
    }

    private void strike(Fault fault) {
        switch (fault) {
            case RECONNECT -> reconnect();
            case PARTITION, ONE_WAY_PARTITION, ISOLATION -> cut(fault);
            case PARTIAL_PARTITION -> {
                if (chance.chance(0.5)) {
                    cutAround(victim());
                } else {
                    cutRandomLinks();
                }
            }
            case CRASH, CRASH_IN_WRITE, CRASH_IN_SNAPSHOT -> crash(victim(), fault);
            case WIPE -> wipe(victim(), 8);
            case CRASH_ALL -> crashAll(Fault.CRASH_ALL, node -> node.crash(true));
            case CRASH_ALL_IN_WRITE -> crashAllInWrite();
            case FULL_DISK -> fillDisks();
            case CLOCK_JUMP -> jumpClock(victim());
            case CRASH_LOOP -> crashLoop(victim());
            case PAUSE -> pause(victim());
            case PAUSE_IN_TURN -> pauseInTurn(victim());
            default -> throw new IllegalArgumentException(fault + " is not injected at a single moment");
        }
    }

    /** Returns a random node; the leader is more likely than others, because its faults have the greatest effect. */
    private SimNode victim() {
        if (target != null && chance.chance(0.8)) {
            return target;
        }
        if (chance.chance(0.3)) {
            for (SimNode node : nodes) {
                if (node.leads()) {
                    return node;
                }
            }
        }
        return chance.pick(nodes);
    }

    /** Returns a random duration, often close to the election timeouts, when nodes disagree about the leader. */
    private long duration() {
        Timing timing = world.plan().timing();
        return chance.chance(0.5)
                ? chance.between(timing.electionTimeoutMinNanos() / 2, timing.electionTimeoutMaxNanos() * 3 / 2)
                : 1 + chance.exponential(2 * timing.electionTimeoutMaxNanos());
    }

    /** Returns a random duration of about one heartbeat interval. */
    private long shortDuration() {
        return 1 + chance.exponential(world.plan().timing().heartbeatIntervalNanos());
    }

    private void reconnect() {
        SimNode one = chance.pick(nodes);
        SimNode other = chance.pick(nodes);
        if (one != other) {
            world.stats().fault(Fault.RECONNECT);
            world.trace().world(1, () -> "connection " + one.id() + " - " + other.id() + " breaks");
            network.reconnect(one.id(), other.id());
        }
    }

    private void cut(Fault fault) {
        List<SimNode> side = new ArrayList<>();
        SimNode alone = victim();
        for (SimNode node : nodes) {
            if (fault == Fault.ISOLATION ? node == alone : chance.chance(0.5)) {
                side.add(node);
            }
        }
        boolean outwards = chance.chance(0.5);
        int links = 0;
        for (SimNode in : nodes) {
            for (SimNode out : nodes) {
                if (!side.contains(in) || side.contains(out)) {
                    continue;
                }
                if (fault != Fault.ONE_WAY_PARTITION) {
                    network.cut(in.id(), out.id());
                    network.cut(out.id(), in.id());
                    links++;
                } else if (chance.chance(0.7)) {
                    network.cut(outwards ? in.id() : out.id(), outwards ? out.id() : in.id());
                    links++;
                }
            }
        }
        if (links == 0) {
            return;
        }
        world.trace()
                .world(
                        2,
                        () -> fault + " around "
                                + side.stream().map(SimNode::id).toList());
        healLater(fault);
    }

    /** Separates the nodes into two groups, and connects one node to both. */
    private void cutAround(SimNode bridge) {
        List<SimNode> one = new ArrayList<>();
        List<SimNode> other = new ArrayList<>();
        for (SimNode node : nodes) {
            if (node != bridge) {
                (one.size() < other.size() || chance.chance(0.3) ? one : other).add(node);
            }
        }
        for (SimNode in : one) {
            for (SimNode out : other) {
                network.cut(in.id(), out.id());
                network.cut(out.id(), in.id());
            }
        }
        world.trace().world(7, () -> "only " + bridge.id() + " reaches all nodes");
        healLater(Fault.PARTIAL_PARTITION);
    }

    private void cutRandomLinks() {
        double share = 0.1 + 0.4 * chance.unit();
        List<String> cut = new ArrayList<>();
        for (SimNode from : nodes) {
            for (SimNode to : nodes) {
                if (from != to && chance.chance(share)) {
                    network.cut(from.id(), to.id());
                    cut.add(from.id() + ">" + to.id());
                    if (chance.chance(0.7)) {
                        network.cut(to.id(), from.id());
                        cut.add(to.id() + ">" + from.id());
                    }
                }
            }
        }
        if (!cut.isEmpty()) {
            world.trace().world(4, () -> "links die: " + cut);
            healLater(Fault.PARTIAL_PARTITION);
        }
    }

    private void healLater(Fault fault) {
        world.stats().fault(fault);
        int mine = ++cuts;
        world.scheduler().after(duration(), () -> heal(mine));
    }

    /** Heals the links if these cuts are the latest ones. */
    private void heal(int which) {
        if (!stopped && which == cuts) {
            world.trace().world(3, () -> "links heal");
            network.heal();
        }
    }

    /**
     * Deletes the data of a node, if the protocol can tolerate this: all disks know the incarnation of its data folder,
     * the other nodes are a majority, and the previous wiped node has left the membership. Otherwise tries again later.
     */
    private void wipe(SimNode node, int tries) {
        if (!mayLoseData(node)) {
            if (tries > 1) {
                world.scheduler().after(duration() / 4, () -> {
                    if (!stopped) {
                        wipe(victim(), tries - 1);
                    }
                });
            }
        } else if (world.plan().has(Activity.INCARNATIONS)
                && wipeChance.chance(0.5)
                && WipeUnderPartition.fits(world, nodes, node)) {
            int mine = ++cuts;
            WipeUnderPartition.Control control = new WipeUnderPartition.Control(
                    () -> !stopped && mine == cuts, () -> tryLoseData(node), () -> heal(mine));
            new WipeUnderPartition(world, network, nodes, clients, node, control).begin();
        } else {
            loseData(node);
            if (chance.chance(0.7)) {
                world.scheduler().after(duration() / 2, () -> start(node));
            }
        }
    }

    private boolean mayLoseData(SimNode node) {
        Membership membership = world.checks().currentMembership();
        boolean known = node.incarnation() != 0
                && membership.infoOf(node.id()).incarnation() == node.incarnation()
                && world.checks().membershipIsKnownToAll();
        boolean spared = membership.voters().size() >= 3
                && !membership.isJoint()
                && nodes.stream().noneMatch(other -> other.isWiped() && membership.isMember(other.id()));
        return known && spared && node.isUp() && !node.isInTurn() && !node.isWiped();
    }

    private boolean tryLoseData(SimNode node) {
        boolean may = mayLoseData(node);
        if (may) {
            loseData(node);
        }
        return may;
    }

    private void loseData(SimNode node) {
        world.stats().fault(Fault.WIPE);
        // If two wiped nodes, or the only node, received the initial membership, they could start the group again. No
        // protocol can prevent this.
        boolean first = world.plan().nodes() > 1 && nodes.stream().noneMatch(SimNode::isWiped);
        node.wipe(first && chance.chance(0.5));
        clients.lost(node);
    }

    private void crash(SimNode node, Fault fault) {
        if (!node.isUp() || node.isInTurn()) {
            return;
        }
        world.stats().fault(fault);
        if (fault == Fault.CRASH_IN_WRITE) {
            node.crashIn(SimProcess.Part.JOURNAL, 0, 3);
        } else if (fault == Fault.CRASH_IN_SNAPSHOT) {
            node.crashIn(SimProcess.Part.SNAPSHOT, 0, 8);
        } else if (!world.plan().decay().kinds().isEmpty() && chance.chance(0.7)) {
            // A power failure during a write also corrupts sectors.
            node.crashIn(SimProcess.Part.JOURNAL, 0, 2);
        } else {
            node.crash(chance.chance(0.7));
        }
        clients.lost(node);
        // Some nodes restart at once, while leases and timeouts from before the crash still run.
        world.scheduler().after(chance.chance(0.5) ? shortDuration() : duration(), () -> start(node));
    }

    private void crashLoop(SimNode node) {
        if (node.isUp()) {
            world.stats().fault(Fault.CRASH_LOOP);
            // The start of a host is expensive.
            crashAgain(node, world.plan().has(Activity.HOSTS) ? chance.between(2, 6) : chance.between(5, 30));
        }
    }

    private void crashAgain(SimNode node, long times) {
        if (stopped || times == 0) {
            return;
        }
        if (node.isUp() && !node.isInTurn()) {
            node.crash(false);
            clients.lost(node);
        }
        world.scheduler().after(shortDuration(), () -> {
            start(node);
            // Long enough for a few client requests.
            world.scheduler().after(3 * shortDuration(), () -> crashAgain(node, times - 1));
        });
    }

    private void start(SimNode node) {
        if (!stopped && !node.isRetired()) {
            node.restart();
        }
    }

    /** Lets writes queue up on all nodes. Then the power fails between the write and its sync. */
    private void crashAllInWrite() {
        queueWrites(nodes, clients);
        world.scheduler().after(shortDuration(), () -> {
            if (!stopped) {
                crashAll(Fault.CRASH_ALL_IN_WRITE, SimNode::crashBeforeSync);
                nodes.forEach(node -> node.holdJournal(false));
            }
        });
    }

    /** Stops the journals of these nodes, and proposes a command that they all have to write. */
    static void queueWrites(List<SimNode> nodes, SimClients clients) {
        nodes.forEach(node -> node.holdJournal(true));
        nodes.stream().filter(SimNode::leads).forEach(clients::probe);
    }

    private void crashAll(Fault fault, Consumer<SimNode> crash) {
        world.stats().fault(fault);
        for (SimNode node : nodes) {
            if (node.isUp() && !node.isInTurn()) {
                crash.accept(node);
                clients.lost(node);
            }
            if (!node.isWiped()) {
                world.scheduler().after(duration() / 4, () -> start(node));
            }
        }
    }

    /**
     * Fills one disk, or all of them, as usually happens: to each level of the reserve, or completely. On hosts, it may
     * fail a sync instead.
     */
    private void fillDisks() {
        world.stats().fault(Fault.FULL_DISK);
        if (world.plan().has(Activity.HOSTS) && chance.chance(0.4)) {
            victim().failNextSync();
            return;
        }
        long reserve = LogOptions.DEFAULT.reserveBytes();
        for (SimNode node : chance.chance(0.3) ? nodes : List.of(victim())) {
            node.fillDisk(chance.pick(List.of(reserve * 3 / 4, reserve / 4, reserve / 16, 4L << 10, 0L)));
            world.scheduler().after(duration(), node::freeSpace);
        }
    }

    private void jumpClock(SimNode node) {
        world.stats().fault(Fault.CLOCK_JUMP);
        long millis = duration() / 1_000_000 * chance.pick(List.of(1, 1, 10, 10_000));
        node.jumpClock(chance.chance(0.5) ? millis : -millis);
    }

    private void pause(SimNode node) {
        if (!node.isRunning() || node.isInTurn()) {
            return;
        }
        world.stats().fault(Fault.PAUSE);
        node.pause();
        world.scheduler().after(duration(), node::resume);
    }

    private void pauseInTurn(SimNode node) {
        if (!node.isRunning() || node.isInTurn()) {
            return;
        }
        world.stats().fault(Fault.PAUSE_IN_TURN);
        SimProcess.Part part = chance.chance(0.8) ? SimProcess.Part.LOOP : SimProcess.Part.APPLY;
        node.pauseInTurn(part, (int) chance.between(1, 10), chance.chance(0.7));
        world.scheduler().after(duration(), node::resume);
    }
}
