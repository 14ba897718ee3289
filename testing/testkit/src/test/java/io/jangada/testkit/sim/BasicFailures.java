package io.jangada.testkit.sim;

import static io.jangada.testkit.sim.CalmGroup.NODES;
import static java.util.Objects.requireNonNull;

import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.model.SpaceLevel;
import io.jangada.storage.LogOptions;
import io.jangada.testkit.sim.node.SimNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The scripts of the {@link LastingFailure}s of machines, disks and links. */
final class BasicFailures {
    private final CalmGroup group;
    private final SimRandom chance;

    BasicFailures(CalmGroup group) {
        this.group = group;
        this.chance = group.chance();
    }

    void crashTwo() {
        victim().crash(true);
        long later = chance.chance(0.5) ? 0 : chance.between(0, group.nanos(3));
        group.afterNanos(later, () -> victim().crash(true));
    }

    /** Requires that an exhausted follower stores only the commands that cannot be committed without it. */
    void exhaustMajority() {
        List<SimNode> followers = group.othersThan(group.leader());
        exhaust(followers.get(1), () -> {});
        exhaust(followers.get(0), () -> group.after(1, () -> keepReserve(followers.get(0), followers.get(2))));
    }

    private void keepReserve(SimNode exhausted, SimNode next) {
        long stored = lastIndexOf(exhausted);
        group.after(3, () -> {
            group.require(
                    lastIndexOf(exhausted) == stored,
                    "KeepsReserve",
                    "node " + exhausted.id() + " stores commands that a quorum with space has committed");
            exhaustUnnoticed(next);
        });
    }

    /** The leader appends a command before it learns of the disk. That command must not block the deletions. */
    private void exhaustUnnoticed(SimNode node) {
        group.network()
                .lose(message -> message instanceof HeartbeatResponse response
                        && response.from().equals(node.id())
                        && response.delayNanos() == HeartbeatResponse.NO_SPACE);
        exhaust(node, () -> {
            // At most one of two successive commands frees space.
            group.clients().propose(group.processOf(group.leader()));
            group.clients().propose(group.processOf(group.leader()));
            group.network().lose(message -> false);
            group.after(4, () -> {
                node.freeSpace();
                group.await("node " + node.id() + " has space", () -> !isExhausted(node));
            });
        });
    }

    private void exhaust(SimNode node, Runnable next) {
        node.fillDisk(LogOptions.DEFAULT.reserveBytes() / 4);
        group.await("node " + node.id() + " reports its disk", () -> isExhausted(node), next);
    }

    private static boolean isExhausted(SimNode node) {
        return CalmGroup.reports(node, status -> status.disk().space().level() == SpaceLevel.EXHAUSTED);
    }

    private static long lastIndexOf(SimNode node) {
        return requireNonNull(node.status()).raft().lastIndex();
    }

    private SimNode victim() {
        List<SimNode> up = group.nodes().stream().filter(SimNode::isUp).toList();
        return chance.chance(0.6)
                ? up.stream().filter(SimNode::leads).findFirst().orElse(up.get(0))
                : chance.pick(up);
    }

    void failSync() {
        SimNode node = group.follower();
        node.failNextSync();
        group.after(1, () -> {
            node.crash(true);
            node.restart();
            boolean intact =
                    CalmGroup.reports(node, status -> status.raft().damage().isNone());
            group.require(intact, "DurableStream", "node " + node.id() + " has lost entries that it had acknowledged");
        });
    }

    void eraseMajority() {
        group.clients().stop();
        List<SimNode> erased = group.nodes().subList(0, NODES / 2 + 1);
        erased.forEach(node -> node.wipe(true));
        erased.forEach(SimNode::restart);
    }

    /** Repeats the draw until each node of a majority can exchange messages with a majority, itself included. */
    void cutLinks(boolean oneWay) {
        List<SimNode> nodes = group.nodes();
        Set<Long> dead = new HashSet<>();
        do {
            dead.clear();
            double share = 0.1 + 0.6 * chance.unit();
            int alone = chance.chance(0.4) ? leaderOr(chance.below(NODES)) : NODES;
            for (int from = 0; from < NODES; from++) {
                for (int to = from + 1; to < NODES; to++) {
                    boolean cut = chance.chance(from == alone || to == alone ? 0.8 : share);
                    int direction = oneWay ? chance.below(3) : 0;
                    if (cut && direction != 1) {
                        dead.add(link(from, to));
                    }
                    if (cut && direction != 2) {
                        dead.add(link(to, from));
                    }
                }
            }
        } while (dead.isEmpty() || wellConnected(dead) <= NODES / 2);
        for (int from = 0; from < NODES; from++) {
            for (int to = 0; to < NODES; to++) {
                if (dead.contains(link(from, to))) {
                    group.network().cut(nodes.get(from).id(), nodes.get(to).id());
                    String text = "link " + nodes.get(from).id() + " > "
                            + nodes.get(to).id() + " fails";
                    group.world().trace().world(1, () -> text);
                }
            }
        }
    }

    private int leaderOr(int other) {
        for (int i = 0; i < NODES; i++) {
            if (group.nodes().get(i).leads()) {
                return i;
            }
        }
        return other;
    }

    private static long link(int from, int to) {
        return (long) from * NODES + to;
    }

    private static int wellConnected(Set<Long> dead) {
        int well = 0;
        for (int node = 0; node < NODES; node++) {
            int peers = 1;
            for (int peer = 0; peer < NODES; peer++) {
                if (peer != node && !dead.contains(link(node, peer)) && !dead.contains(link(peer, node))) {
                    peers++;
                }
            }
            well += peers > NODES / 2 ? 1 : 0;
        }
        return well;
    }
}
