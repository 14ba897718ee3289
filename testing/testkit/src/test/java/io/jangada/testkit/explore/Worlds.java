package io.jangada.testkit.explore;

import java.util.ArrayList;
import java.util.List;

/** The worlds of the explorer. Each has small bounds for the tests, and large ones for the profile {@code long}. */
public final class Worlds {
    private static final String RESTART = "crash *; restart *; tick *";
    /** A follower supports another candidate only after this time without its leader. */
    private static final String WAIT = "clock * 2s; sync * 0";

    private static final String TIME_PASSES = "clock all 1s; sync all 0";

    private Worlds() {}

    /** Returns the subjects. The name of each world begins with one. */
    public static List<String> subjects() {
        return List.of("election", "joint", "snapshots", "reads", "transfer", "witness", "repair", "restore");
    }

    /**
     * Searches worlds up to the first violation. The argument and the result are text, so that this method can run in a
     * copy of all classes that contains a planted bug.
     *
     * @param argument a subject, a world or {@code all}, followed by {@code small} or {@code large}
     * @return a line with the broken property (empty if there is none), the world, the distinct states, the steps of
     *     the scenario and the milliseconds, separated by tabs. The scenario follows it
     */
    public static String search(String argument) {
        String[] words = argument.split(" ");
        long start = System.nanoTime();
        long states = 0;
        for (World world : named(words[0], words[1].equals("large"))) {
            Search search = new Search(world);
            Counterexample found = search.run();
            states += search.states();
            // A planted bug can prevent the setup of a world without breaking a rule.
            if (found != null && !found.finding().property().equals(Finding.SETUP)) {
                long millis = (System.nanoTime() - start) / 1_000_000;
                if (!found.replays()) {
                    throw new IllegalStateException(
                            "a real group does not repeat this violation:\n" + found.scenario());
                }
                return String.join("\t", found.finding().property(), world.name(), "" + states, "" + found.steps())
                        + "\t" + millis + "\n" + found.scenario();
            }
        }
        return "\t" + words[0] + "\t" + states + "\t0\t" + (System.nanoTime() - start) / 1_000_000 + "\n";
    }

    /** Returns the worlds whose names begin with this text, or all worlds. */
    static List<World> named(String prefix, boolean large) {
        int more = large ? 1 : 0;
        List<World> worlds = new ArrayList<>();
        worlds.addAll(election(more));
        worlds.addAll(joint(more));
        worlds.addAll(snapshots(more));
        worlds.addAll(reads(more));
        worlds.addAll(transfer(more));
        worlds.addAll(witness(more));
        worlds.addAll(repair(more));
        worlds.addAll(DamageWorlds.all(more));
        worlds.addAll(restore(more));
        worlds.addAll(HistoryWorlds.all(more));
        worlds.removeIf(world -> !prefix.equals("all") && !world.name().startsWith(prefix));
        if (worlds.isEmpty()) {
            throw new IllegalArgumentException("there is no world '" + prefix + "'; use all or one of " + subjects());
        }
        return worlds;
    }

    private static List<World> election(int more) {
        return List.of(
                new World("election-timeouts", "3").terms(1 + more).allow(2 + more, "timeout *"),
                // Two candidates, and a voter whose vote may not reach its disk.
                new World("election-votes", "3")
                        .slowDisks(3)
                        .allow(1, "timeout 1")
                        .allow(1, "timeout 2")
                        .allow(1 + more, restart(3))
                        .allow(more, restart(1)),
                // The leader writes in parallel with its followers.
                new World("election-commit", "3")
                        .after("elect 1")
                        .slowDisks(1, 2)
                        .allow(1, "propose * a")
                        .allow(1 + more, RESTART, "crash * torn; restart *; tick *")
                        .allow(more, "timeout 1"),
                // A new leader, while the entry of the previous one is in transit.
                new World("election-takeover", "3")
                        .after("elect 1", "propose 1 a", "work 1", "clock 2s")
                        .terms(2)
                        .allow(1, "timeout 2", "timeout 3")
                        .allow(more, RESTART),
                // Reports that the leader is dead can be right, wrong or missing.
                new World("election-unreachable", "3")
                        .after("elect 1", "propose 1 a", "work 1")
                        .terms(2)
                        .allow(1, "unreachable 2 1")
                        .allow(1, "unreachable 3 1")
                        .allow(more, restart(1)),
                // Figure 8: nodes 1 and 3 have different entries at index 2. Each append has one entry.
                new World("election-old-term", "3 append=64")
                        .after("elect 1", "cut AppendRequest", "propose 1 a", "settle", "clock 2s", "elect 3")
                        .after("timeout 1", "settle", "heal")
                        .terms(3 + more)
                        .allow(1 + more, "timeout 1")
                        .allow(more, restart(3) + "; timeout 3"),
                // The deposed node 1 has the longest log, but lacks a committed entry.
                new World("election-stale-log", "3 append=64")
                        .after("elect 1", "cut 1", "propose 1 a b", "settle", "clock 2s", "elect 3", "heal")
                        .after("timeout 1", "drop", "clock 2 2s")
                        .terms(3)
                        .allow(1 + more, "timeout 1")
                        .allow(1, "timeout 3"),
                new World("election-four-voters", "4").allow(1, "timeout 1").allow(more, restart(2)),
                // The appends of two leaders reach a follower whose writes complete late.
                new World("election-overwrite", "3")
                        .after("elect 1", "propose 1 a b", "work 1", "delay 1->2", "drop", "clock 2s")
                        .after("cut AppendRequest", "elect 3", "heal", "timeout 3", "drop 3->1", "undelay")
                        .slowDisks(2)
                        .terms(2)
                        .allow(1, restart(2))
                        .allow(more, "propose 3 c"));
    }

    private static List<World> joint(int more) {
        return List.of(
                new World("joint-replace", "3 learners=4")
                        .after("elect 1")
                        .allow(1, "change 1 promote 4 + remove 3")
                        .allow(more, RESTART),
                new World("joint-remove", "3")
                        .after("elect 1")
                        .terms(2)
                        .allow(1, "change 1 remove 1", "change 1 demote 3")
                        .allow(1, "timeout 2")
                        .allow(more, WAIT, "timeout 1"),
                // Another leader, while the joint membership is in transit.
                new World("joint-takeover", "3 learners=4")
                        .after("elect 1", "change 1 promote 4 + remove 1", "work 1", "clock 2s")
                        .after(more == 0 ? "drop" : "drop 1->3")
                        .terms(2)
                        .allow(1, "timeout 2"),
                new World("joint-grow", "1")
                        .after("join 2", "elect 1")
                        .terms(2)
                        .rounds(2)
                        .allow(1, "change 1 add-voter 2")
                        .allow(2 + more, "timeout *")
                        .allow(more, RESTART));
    }

    private static List<World> snapshots(int more) {
        return List.of(
                // Node 3 needs a snapshot of two pieces.
                new World("snapshots-install", "3 chunk=64")
                        .after("elect 1", "cut 3", "bulk 1 2 40", "settle", "snapshot 1", "timeout 1", "settle", "heal")
                        .slowDisks(3)
                        .rounds(3)
                        .allow(1, "timeout 1")
                        .allow(1, restart(3))
                        .allow(more, "propose 1 a"),
                new World("snapshots-compact", "3")
                        .after("elect 1", "propose 1 a", "work 1")
                        .allow(1 + more, "snapshot *")
                        .allow(1, "timeout 1")
                        .allow(more, RESTART),
                // The log of the deposed node 1 conflicts with a snapshot that has another membership.
                new World("snapshots-conflict", "3 learners=4")
                        .after("elect 1", "cut 1", "propose 1 a b c", "settle", "clock 2s", "elect 2")
                        .after("change 2 remove 4", "settle", "snapshot 2", "timeout 2", "settle", "heal")
                        .slowDisks(1)
                        .terms(2)
                        .rounds(3)
                        .allow(1 + more, "timeout 2")
                        .allow(1 + more, restart(1)));
    }

    private static List<World> reads(int more) {
        return List.of(
                new World("reads-index", "3")
                        .after("elect 1", "clock 3 2s")
                        .terms(2)
                        .rounds(2)
                        .allow(1, "timeout 2")
                        .allow(1, "read *")
                        .allow(more, "propose 1 a"),
                // The answers to a round of heartbeats are in transit when the leader is deposed.
                new World("reads-late-answers", "3")
                        .after("elect 1", "timeout 1", "deliver", "clock 3 2s")
                        .terms(2)
                        .rounds(2 + more)
                        .allow(1, "timeout 2")
                        .allow(1 + more, "read 1"),
                new World("reads-lease", "3 lease")
                        .after("clock 3s", "elect 1", "clock 1s", "tick 1", "drop 1->3")
                        .terms(2)
                        .allow(2, TIME_PASSES)
                        .allow(1, "lease-read 1")
                        .allow(more, restart(2)),
                new World("reads-lease-unreachable", "3 lease")
                        .after("clock 3s", "elect 1")
                        .terms(2)
                        .allow(2, "unreachable 2 1", "unreachable 3 1")
                        .allow(1, "lease-read 1")
                        .allow(more, TIME_PASSES),
                // Wrong reports depose the leader, while the request of an earlier read is in transit.
                new World("reads-follower", "3 learners=4")
                        .after("elect 1", "read 2", "unreachable 2 1", "unreachable 3 1")
                        .terms(2)
                        .allow(1, "read 1", "read 2", "read 4"),
                // Node 3 has never heard the leader, so it can stand during the lease.
                new World("reads-restart", "3 lease")
                        .after("clock 3s", "cut 3", "elect 1", "heal")
                        .terms(2)
                        .allow(1, "lease-read 1")
                        .allow(1, restart(2))
                        .allow(1 + more, TIME_PASSES),
                // Only the new voters have the joint membership, so the old ones can elect another leader.
                new World("reads-joint", "3 learners=4")
                        .after("elect 1", "cut 1-2", "cut 1-3", "change 1 promote 4 + remove 2 + remove 3", "settle")
                        .after("cut 2-4", "cut 3-4", "clock 2 2s", "clock 3 2s", "elect 2", "heal")
                        .terms(2)
                        .rounds(2 + more)
                        .allow(1, "propose 2 a")
                        .allow(1 + more, "read 1", "read 4"),
                // The leader removes itself, so that the other node is the only voter.
                new World("reads-only-voter", "2 lease")
                        .after("clock 3s", "elect 1", "change 1 remove 1", "work 1")
                        .terms(2)
                        .rounds(2)
                        .allow(1, "lease-read 1")
                        .allow(1, restart(2))
                        .allow(1 + more, TIME_PASSES));
    }

    private static List<World> transfer(int more) {
        return List.of(
                new World("transfer-request", "3")
                        .after("elect 1")
                        .terms(2)
                        .allow(1, "transfer 1 to 2")
                        .allow(1, "propose 1 a")
                        .allow(1, "abort 1")
                        .allow(more, "timeout 1", restart(2)),
                new World("transfer-lease", "3 lease")
                        .after("clock 3s", "elect 1")
                        .terms(2)
                        .allow(1, "transfer 1 to 2")
                        .allow(1, "abort 1")
                        .allow(1, "lease-read 1")
                        .allow(more, TIME_PASSES),
                // Node 1 should not lead, but has the longest log.
                new World("transfer-priority", "3 priority1=-1 priority3=1")
                        .after("elect 2", "cut 3", "propose 2 a", "settle", "heal", "clock 2s")
                        .terms(3)
                        .allow(1 + more, "timeout 1"));
    }

    private static List<World> witness(int more) {
        return List.of(
                new World("witness-compact", "3 witness=3")
                        .after("elect 1", "propose 1 a", "work 1")
                        .allow(1, "snapshot 1")
                        .allow(1, "timeout 1")
                        .allow(more, RESTART),
                // The witness rejects an append, and then gets the entries and an offer of a snapshot.
                new World("witness-late-offer", "3 witness=3")
                        .after("elect 1", "cut 2", "propose 1 a", "delay 1->3", "propose 1 b", "work 1", "deliver")
                        .after("heal", "undelay")
                        .rounds(2)
                        .allow(1, "snapshot 1")
                        .allow(more, "timeout 1"),
                // Only the witness can pass the last entry on to node 2.
                new World("witness-takeover", "3 witness=3")
                        .after("elect 1", "cut 2", "propose 1 a", "settle", "snapshot 1", "heal", "clock 2s")
                        .terms(3)
                        .allow(1 + more, "timeout 3", RESTART));
    }

    private static List<World> repair(int more) {
        return List.of(
                // Any node loses any entry, while the last one is in transit.
                new World("repair-one-log", "3")
                        .after("elect 1", "propose 1 a", "work 1")
                        .terms(2)
                        .allow(1, damage("*", 1), damage("*", 2))
                        .allow(more, "timeout *"),
                // Node 2 loses a committed entry that node 3 has never had.
                new World("repair-vote", "3")
                        .after("elect 1", "cut 3", "propose 1 a", "settle", "heal")
                        .after("crash 2", "damage 2 2", "restart 2", "tick 2")
                        .slowDisks(2)
                        .terms(2)
                        .allow(1 + more, "timeout 2", "timeout 3")
                        .allow(1, restart(2)),
                // The power fails while several nodes write an entry.
                new World("repair-torn-writes", "3")
                        .after("elect 1", "propose 1 a", "deliver")
                        .slowDisks(1, 2, 3)
                        .terms(2)
                        .allow(3, "crash * torn; restart *; tick *")
                        .allow(more, "timeout 2"),
                new World("repair-all-logs", "3")
                        .after("elect 1", "propose 1 a b", "settle", "crash 1", "crash 2", "crash 3")
                        .after("damage 1 1", "damage 2 2", "damage 3 3", "restart 1", "restart 2", "restart 3")
                        .after("tick 1", "tick 2", "tick 3")
                        .repairable()
                        .terms(2)
                        .allow(more, "timeout *")
                        .allow(1, RESTART));
    }

    private static List<World> restore(int more) {
        return List.of(
                new World("restore-decide", "3")
                        .after("elect 1", "restore 1 reserve", "restore 1 piece", "settle")
                        .allow(1, "restore 1 decide")
                        .allow(1, "propose 2 a", "restore 1 release")
                        .allow(more, RESTART),
                new World("restore-takeover", "3")
                        .after("elect 1", "restore 1 reserve", "restore 1 piece", "work 1", "clock 3 2s")
                        .terms(2)
                        .allow(1, "restore 1 decide")
                        .allow(1, "timeout 2")
                        .allow(more, "snapshot *", RESTART));
    }

    private static String restart(int node) {
        return RESTART.replace("*", String.valueOf(node));
    }

    private static String damage(String node, int index) {
        return ("crash *; damage * " + index + "; restart *; tick *").replace("*", node);
    }
}
