package io.jangada.testkit.explore;

import java.util.List;

/** Worlds in which damage meets a snapshot, a change of the members or a durable state machine. */
final class DamageWorlds {
    private static final String RESTART_2 = "crash 2; restart 2; tick 2";

    private DamageWorlds() {}

    static List<World> all(int more) {
        return List.of(
                // Only the leader's snapshot has the entry that node 2 loses.
                new World("repair-compacted", "3")
                        .after("elect 1", "propose 1 a", "settle", "snapshot 1", "settle")
                        .rounds(1 + more)
                        .allow(1, damage2(1), damage2(2))
                        .allow(more, "timeout 1"),
                // The snapshot of node 2 ends before, in or after its log gap.
                new World("repair-own-snapshot", "3 trailing=8")
                        .after("elect 1", "propose 1 a", "settle", "snapshot 2", "propose 1 b", "settle")
                        .slowDisks(2)
                        .rounds(2)
                        .allow(1, damage2(1), damage2(2), damage2(3))
                        .allow(1, "timeout 1")
                        .allow(more, RESTART_2),
                // Only its state machine shows that node 2 had the committed 2@2. Node 3 has 2@1.
                new World("repair-applied", "3")
                        .after("keep-state 2", "elect 3", "cut 3", "propose 3 a", "settle", "clock 2s", "elect 1")
                        .after("crash 2", "damage 2 2 unproven", "restart 2", "tick 2", "work 2", "drop")
                        .after("crash 3", "restart 3", "heal")
                        .terms(3)
                        .allow(2, "timeout 3")
                        .allow(more, RESTART_2),
                // Node 1 has lost a joint membership that only the learner has, and then asks node 2 for its vote.
                new World("repair-in-election", "3 learners=4")
                        .after("elect 1", "cut 2", "cut 3", "change 1 promote 4 + remove 2", "settle", "heal")
                        .after("crash 1", "damage 1 2", "restart 1", "clock 2s", "timeout 1", "deliver PreVote")
                        .after("deliver PreVote", "work 1", "drop 1->3")
                        .terms(2)
                        .allow(more, "crash 1; restart 1; tick 1", RESTART_2),
                // The log of node 2 has a membership after its snapshot, and the leader has all entries.
                new World("repair-lost-snapshot", "3 append=64")
                        .after("elect 1", "propose 1 a", "settle", "snapshot 2", "change 1 describe 3 at a", "settle")
                        .after("crash 2", "lose-snapshots 2", "restart 2", "tick 2", "timeout 1", "drop 1->3")
                        .allow(more, RESTART_2),
                // The added voter 4 has lost its snapshot. Node 3 knows only a membership from before the addition.
                new World("repair-added-member", "3 folders")
                        .after("join 4", "connect 1 2", "connect 1 3", "connect 1 4", "settle", "clock 3s", "elect 1")
                        .after("connect 4 1", "timeout 1", "settle", "cut 3", "change 1 add-learner 4", "settle")
                        .after("timeout 1", "settle", "propose 1 a")
                        .after("settle", "snapshot 4", "change 1 promote 4", "settle", "timeout 1", "settle", "heal")
                        .after("crash 4", "lose-snapshots 4", "restart 4", "connect 4 3", "connect 4 1")
                        .allow(1 + more, "timeout 4"));
    }

    private static String damage2(int index) {
        return "crash 2; damage 2 " + index + "; restart 2; tick 2";
    }
}
