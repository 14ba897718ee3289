package io.jangada.core;

import io.jangada.core.harness.CoreNode;
import io.jangada.core.harness.LogImage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.scenario.CommandList;
import io.jangada.core.scenario.Commands;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A random scenario: proposals, reads, membership changes, transfers, crashes, hung disks, network failures and
 * snapshots. At the end, all faults are repaired. A failure prints the commands as a scenario file, which reproduces
 * it.
 *
 * <p>It checks the properties of Figure 3, and that
 *
 * <ul>
 *   <li>each read sees every command that any node had applied when the read began;
 *   <li>the durable log of a member equals that of a leader up to the match index;
 *   <li>no new leader commits while a lease of an earlier one is valid;
 *   <li>the repaired group has one leader, no joint membership, and the same state on every member.
 * </ul>
 */
final class RandomScenario {
    private static final int NODES = 6;
    private static final Pattern READ =
            Pattern.compile("  (\\d+) #(\\d+) has read index (\\d+)(?:, valid for (\\d+) ms)?");

    private record Lease(long untilNanos, long index, long term) {}

    private final long seed;
    private final SplittableRandom random;
    private final Commands commands = new Commands();
    private final List<String> script = new ArrayList<>();
    private final TreeSet<Long> down = new TreeSet<>();
    private final TreeSet<Long> held = new TreeSet<>();
    /** The highest applied index of any node when each read began. */
    private final Map<Long, Long> appliedBefore = new HashMap<>();

    private final List<Lease> leases = new ArrayList<>();
    private long requests;

    RandomScenario(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
    }

    void run() {
        try {
            begin();
            for (int steps = random.nextInt(50, 200); steps > 0; steps--) {
                run(request());
                run(progress());
                run(progress());
            }
            heal();
            expectHealthy();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "seed " + seed + ": " + e.getMessage() + "\nas a scenario:\n> " + String.join("\n> ", script), e);
        }
    }

    private String run(String command) {
        if (command.isEmpty()) {
            return "";
        }
        script.add(command);
        String events = String.join("\n", commands.run(command));
        checkReads(events);
        checkMatchIndexes();
        return events;
    }

    private boolean chance(int one, int of) {
        return random.nextInt(of) < one;
    }

    private long anyNode() {
        return random.nextLong(1, NODES + 1);
    }

    private void begin() {
        int size = chance(1, 3) ? 1 : 3;
        String options = (chance(3, 4) ? " lease" : "")
                + (chance(1, 2) ? " chunk=64" : "")
                + (chance(1, 3) ? " priority1=3" : "")
                + (chance(1, 3) ? " tail=0 append=100 inflight=2" : "")
                + " trailing=" + random.nextInt(3);
        run("silent group " + size + options);
        for (int id = size + 1; id <= NODES; id++) {
            run("silent join " + id);
        }
        run("quiet pass 1500ms");
    }

    /** Returns the newest leader in most cases, otherwise any node. */
    private long likelyLeader() {
        CoreNode leader = leader();
        return leader == null || chance(1, 4) ? anyNode() : leader.id().value();
    }

    private @Nullable CoreNode leader() {
        CoreNode newest = null;
        for (CoreNode node : commands.group().nodes()) {
            RaftStatus status = node.raft().status();
            boolean newer =
                    newest == null || status.term() > newest.raft().status().term();
            if (!node.isDown() && status.leads() && newer) {
                newest = node;
            }
        }
        return newest;
    }

    private String request() {
        long node = likelyLeader();
        if (chance(1, 8)) {
            return crashOrRestart(anyNode());
        }
        if (chance(1, 4)) {
            return fault(anyNode());
        }
        return down.contains(node) ? "" : clientRequest(node);
    }

    private String crashOrRestart(long node) {
        if (down.remove(node)) {
            return "quiet restart " + node;
        }
        down.add(node);
        return "quiet crash " + node + " " + random.nextInt(3);
    }

    private String fault(long node) {
        return switch (random.nextInt(5)) {
            case 0 -> "quiet cut " + node + "->" + anyNode();
            case 1 -> "quiet cut " + node;
            case 2 -> "quiet disk " + node + (holdOrRelease(node) ? " hold" : " release");
            default -> "quiet heal";
        };
    }

    /** Returns whether the disk is held now. */
    private boolean holdOrRelease(long node) {
        return !held.remove(node) && held.add(node);
    }

    private String clientRequest(long node) {
        return switch (random.nextInt(9)) {
            case 0, 1 -> counted("quiet propose " + node + " x" + script.size());
            case 2 -> read("quiet read " + node);
            case 3 -> read("quiet lease-read " + node);
            case 4, 5 -> counted("quiet change " + node + " " + step(anyNode()));
            case 6 ->
                counted("quiet transfer " + node + (chance(1, 2) ? " to " + anyNode() : "") + " within "
                        + random.nextInt(100, 700) + "ms");
            case 7 -> commands.group().node(node).appliedIndex() == 0 ? "" : "quiet snapshot " + node;
            default -> chance(1, 3) ? counted("quiet step-down " + node) : "quiet abort " + node;
        };
    }

    private String step(long about) {
        return switch (random.nextInt(7)) {
            case 0 -> "add-learner " + about;
            case 1, 2 -> "add-voter " + about;
            case 3 -> "promote " + about;
            case 4 -> "demote " + about;
            case 5 -> "remove " + about;
            default -> "replace " + about + " by " + anyNode();
        };
    }

    private String counted(String command) {
        requests++;
        return command;
    }

    private String read(String command) {
        long applied = 0;
        for (CoreNode node : commands.group().nodes()) {
            applied = Math.max(applied, node.appliedIndex());
        }
        appliedBefore.put(requests + 1, applied);
        return counted(command);
    }

    private String progress() {
        long node = anyNode();
        return switch (random.nextInt(16)) {
            case 0 -> "quiet clock " + 10 * random.nextInt(1, 70) + "ms";
            case 1 -> "quiet settle";
            case 2, 3 -> "quiet deliver *";
            case 4, 5, 6 -> "quiet deliver " + node + "->" + (chance(1, 2) ? "*" : anyNode());
            case 7, 8 -> "quiet deliver *->" + node;
            case 9, 10 -> down.contains(node) ? "" : "quiet sync " + node;
            case 11, 12 -> down.contains(node) ? "" : "quiet timeout " + node;
            case 13 -> "quiet pass " + 10 * random.nextInt(1, 120) + "ms";
            default -> "quiet pass 10ms";
        };
    }

    private void checkReads(String events) {
        long now = commands.group().now();
        leases.removeIf(lease -> now >= lease.untilNanos);
        for (CoreNode node : commands.group().nodes()) {
            RaftStatus status = node.raft().status();
            for (Lease lease : leases) {
                boolean commitsDuringLease =
                        !node.isDown() && status.leads() && status.term() > lease.term && commitsOfItsTerm(node, lease);
                require(!commitsDuringLease, "node " + node.id() + " commits while " + lease + " is valid");
            }
        }
        Matcher read = READ.matcher(events);
        while (read.find()) {
            long index = Long.parseLong(read.group(3));
            long least = appliedBefore.getOrDefault(Long.parseLong(read.group(2)), 0L);
            require(index >= least, "stale: " + read.group() + ", " + least + " was applied before the read began");
            if (read.group(4) != null) {
                CoreNode node = commands.group().node(Long.parseLong(read.group(1)));
                long until = now + Long.parseLong(read.group(4)) * 1_000_000;
                leases.add(new Lease(until, index, node.raft().status().term()));
            }
        }
    }

    /** A heartbeat commits a follower's entries up to its match index, without comparing the logs. */
    private void checkMatchIndexes() {
        for (CoreNode leader : commands.group().nodes()) {
            if (!leader.isDown() && leader.status().leads()) {
                leader.raft().progress(leader.now()).forEach(peer -> checkMatchIndex(leader, peer));
            }
        }
    }

    private void checkMatchIndex(CoreNode leader, PeerProgress peer) {
        CoreNode member = commands.group().node(peer.node().value());
        LogImage disk = member.disk();
        long index = peer.matchIndex();
        // A later leader can have replaced the entries.
        if (member.status().term() <= leader.status().term() && index > disk.baseIndex()) {
            require(
                    disk.has(index) && (!leader.log().has(index) || leader.log().termAt(index) == disk.termAt(index)),
                    "node " + member.id() + " lacks the entry at its match index " + index + " of " + leader.id());
        }
    }

    private static boolean commitsOfItsTerm(CoreNode leader, Lease lease) {
        RaftStatus status = leader.raft().status();
        long commit = status.commitIndex();
        return commit > lease.index
                && leader.log().has(commit)
                && leader.log().at(commit).term() == status.term();
    }

    private void heal() {
        run("quiet heal");
        for (long node : List.copyOf(held)) {
            run("quiet disk " + node + " release");
        }
        for (long node : List.copyOf(down)) {
            run("quiet restart " + node);
        }
        run("quiet pass 15s");
    }

    private void expectHealthy() {
        CoreNode leader = leader();
        if (leader == null) {
            throw new AssertionError("no leader");
        }
        String proposed = run("quiet propose " + leader.id() + " end");
        require(proposed.contains("appended as"), "the leader rejects a command: " + proposed);
        run("quiet pass 300ms");
        require(CommandList.of(leader).contains("end"), "the leader does not commit");
        Membership membership = leader.raft().status().currentMembership();
        require(!membership.isJoint(), "the membership is still joint: " + membership);
        for (NodeId member : membership.members()) {
            CoreNode node = commands.group().node(member.value());
            require(CommandList.of(node).equals(CommandList.of(leader)), "member " + member + " has another state");
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }
}
