package io.jangada.testkit.explore;

import java.util.List;
import java.util.stream.Stream;

/**
 * Worlds that begin after a long history: messages of an earlier term are in transit, or the voters have changed. A
 * search from a new group would not get that far within its bounds.
 */
final class HistoryWorlds {
    private HistoryWorlds() {}

    static List<World> all(int more) {
        return Stream.of(replication(more), reads(more), members(more))
                .flatMap(List::stream)
                .toList();
    }

    private static List<World> replication(int more) {
        return List.of(
                // Node 2 learns of term 2 from an append, while an append of term 1 is in transit.
                new World("election-missed-term", "3")
                        .after("elect 1", "propose 1 a b", "delay 1->2", "drop", "crash 1", "restart 1")
                        .after(
                                "clock 2s",
                                "timeout 3",
                                "drop 3->2",
                                "deliver",
                                "deliver",
                                "work 3",
                                "drop 3->2",
                                "deliver")
                        .after("work 1", "deliver", "work 3", "drop 3->1", "undelay")
                        .slowDisks(2)
                        .terms(2)
                        .allow(1 + more, "crash 2; restart 2; tick 2"),
                // The leader has lost an entry whose acknowledgement is in transit.
                new World("election-old-answer", "3")
                        .after("elect 1", "propose 1 a", "drop 1->3", "deliver", "work 2", "crash 1", "restart 1")
                        .after("clock 2s")
                        .terms(2)
                        .allow(1 + more, "timeout 1"),
                // The same append of term 1 competes with a snapshot of term 2.
                new World("snapshots-old-append", "3")
                        .after("elect 1", "propose 1 a b c", "delay 1->2", "drop", "crash 1", "restart 1", "clock 2s")
                        .after("cut 2", "elect 3", "snapshot 3", "heal", "timeout 3", "drop 3->1", "undelay")
                        .slowDisks(2)
                        .terms(2)
                        .rounds(3)
                        .allow(more, "timeout 3"));
    }

    private static List<World> reads(int more) {
        return List.of(
                // Node 3 asks for votes while the answer of node 2 to a heartbeat gives the leader a lease.
                new World("reads-early-vote", "3 lease")
                        .after("clock 3s", "elect 1", "cut 3", "pass 4s", "heal")
                        .terms(2)
                        .rounds(8)
                        .allow(1, "timeout 3")
                        .allow(1 + more, "crash 2; restart 2; tick 2"),
                // A heartbeat of the first term of node 1 is in transit during its second one.
                new World("reads-old-heartbeat", "3")
                        .after("elect 1", "timeout 1", "delay 1->3", "drop", "step-down 1", "clock 2s", "elect 1")
                        .after("undelay", "deliver", "clock 3 2s")
                        .terms(3)
                        .allow(1, "timeout 2")
                        .allow(1 + more, "read 1"),
                // The answer to a heartbeat arrives after its sender has become the leader.
                new World("reads-late-lease", "3 lease")
                        .after("clock 3s", "elect 1", "clock 1s", "tick 1", "drop 1->3", "deliver", "clock 3s")
                        .after("delay 2->1", "cut 1", "elect 2", "heal", "undelay")
                        .terms(2)
                        .rounds(2)
                        .allow(1 + more, "lease-read 1"),
                // The request of an aborted transfer is in transit during the lease of the next leader.
                new World("transfer-old-request", "3 lease")
                        .after("clock 3s", "elect 1", "transfer 1 to 2", "delay TimeoutNow", "abort 1")
                        .after("transfer 1 to 3", "settle", "undelay")
                        .terms(3)
                        .allow(1 + more, "lease-read 3"));
    }

    private static List<World> members(int more) {
        return List.of(
                // A new member receives a membership from before its addition, and then loses its leader.
                new World("joint-old-membership", "1 learners=2 append=64")
                        .after("elect 1", "change 1 remove 2", "settle", "join 3", "change 1 add-learner 3")
                        .allow(1 + more, "timeout 3"),
                // The witness has skipped an entry that node 4 lacks, and two of its three copies are to be removed.
                new World("witness-change", "5 witness=5")
                        .after("elect 1", "cut 4", "cut 5", "propose 1 a", "settle", "snapshot 1", "heal")
                        .after("cut AppendR 1->4", "cut Snapshot 1->4", "pass 3s", "change 1 remove 2 + remove 3")
                        .after("settle", "heal")
                        .rounds(8)
                        .allow(1, "propose 1 b"),
                // The only voter loses an entry before the one that adds a learner.
                new World("repair-from-learner", "1")
                        .after("join 2", "elect 1", "propose 1 a", "settle", "change 1 add-learner 2", "settle")
                        .after("crash 1", "damage 1 2", "restart 1", "tick 1")
                        .repairable()
                        .terms(2)
                        .allow(1 + more, "timeout 1"));
    }
}
