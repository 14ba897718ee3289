package io.jangada.labs.raft;

import io.jangada.labs.LabPart;
import io.jangada.labs.Scenario;
import java.util.List;
import java.util.function.Consumer;

/** The scenarios of part 3D, log compaction. The service takes a snapshot at each tenth command. */
final class SnapshotScenarios {
    private static final int SERVERS = 3;
    private static final int ROUNDS = 30;
    private static final int MAX_STATE_BYTES = 2_000;

    /** The failure of one server in each round of the common scenario. */
    private enum Failure {
        NONE,
        DISCONNECTED,
        CRASHED;

        void inject(RaftLab lab, int victim) {
            if (this == DISCONNECTED) {
                lab.note("disconnect " + victim);
                lab.disconnect(victim);
            } else if (this == CRASHED) {
                lab.note("crash " + victim);
                lab.crash(victim);
            }
        }

        void repair(RaftLab lab, int victim) {
            lab.note("bring back " + victim + ", which needs a snapshot now");
            if (this == DISCONNECTED) {
                lab.connect(victim);
            } else {
                lab.restart(victim);
            }
        }
    }

    private SnapshotScenarios() {}

    static List<Scenario> all() {
        return List.of(
                scenario("SnapshotBasic", "snapshots basic", true, lab -> common(lab, Failure.NONE)),
                scenario(
                        "SnapshotInstall",
                        "install snapshots (disconnect)",
                        true,
                        lab -> common(lab, Failure.DISCONNECTED)),
                scenario(
                        "SnapshotInstallUnreliable",
                        "install snapshots (disconnect+unreliable)",
                        false,
                        lab -> common(lab, Failure.DISCONNECTED)),
                scenario(
                        "SnapshotInstallCrash", "install snapshots (crash)", true, lab -> common(lab, Failure.CRASHED)),
                scenario(
                        "SnapshotInstallUnCrash",
                        "install snapshots (unreliable+crash)",
                        false,
                        lab -> common(lab, Failure.CRASHED)),
                scenario(
                        "SnapshotAllCrash",
                        "crash and restart all servers",
                        true,
                        lab -> onBothNetworks(lab, SnapshotScenarios::allCrash)),
                scenario(
                        "SnapshotInit",
                        "snapshot initialization after crash",
                        true,
                        lab -> onBothNetworks(lab, SnapshotScenarios::init)));
    }

    private static Scenario scenario(String name, String title, boolean reliable, Consumer<RaftLab> text) {
        return RaftLab.scenario(LabPart.SNAPSHOTS, name, title, new RaftLab.Shape(SERVERS, reliable, true), text);
    }

    private static long agree(RaftLab lab, int servers) {
        return lab.oneOrAgain(lab.random(), servers);
    }

    /** Returns between half and one and a half times the number of commands between two snapshots. */
    private static int someCommands(RaftLab lab) {
        return 5 + lab.chance().below(10);
    }

    private static void common(RaftLab lab, Failure failure) {
        agree(lab, SERVERS);
        int leader = lab.oneLeader();
        int present = failure == Failure.NONE ? SERVERS : SERVERS - 1;
        for (int round = 0; round < ROUNDS; round++) {
            boolean isLeaderVictim = round % 3 == 1;
            int victim = isLeaderVictim ? leader : lab.after(leader, 1);
            int sender = isLeaderVictim ? lab.after(leader, 1) : leader;
            if (failure != Failure.NONE) {
                failure.inject(lab, victim);
                agree(lab, present);
            }
            for (int left = someCommands(lab); left > 0; left--) {
                lab.start(sender, lab.random());
            }
            agree(lab, present);
            int bytes = lab.cluster().logSize();
            lab.require(
                    bytes < MAX_STATE_BYTES,
                    "a server has saved a Raft state of " + bytes + " bytes, expected less than " + MAX_STATE_BYTES);
            if (failure != Failure.NONE) {
                failure.repair(lab, victim);
                agree(lab, SERVERS);
                leader = lab.oneLeader();
            }
        }
    }

    /**
     * Runs the scenario on a reliable and then on an unreliable network, because the editions of the course differ. The
     * second pass continues with the state of the first.
     */
    private static void onBothNetworks(RaftLab lab, Consumer<RaftLab> text) {
        lab.pass(text);
        lab.note("repeat on an unreliable network");
        lab.setReliable(false);
        lab.pass(text);
    }

    private static void allCrash(RaftLab lab) {
        agree(lab, SERVERS);
        for (int round = 0; round < 5; round++) {
            for (int left = someCommands(lab); left > 0; left--) {
                agree(lab, SERVERS);
            }
            long before = agree(lab, SERVERS);
            lab.crashAndRestartAll();
            long after = agree(lab, SERVERS);
            lab.require(
                    after >= before + 1, "index " + before + " before the crash is followed by " + after + " after it");
        }
    }

    private static void init(RaftLab lab) {
        agree(lab, SERVERS);
        for (int i = 0; i < 11; i++) {
            agree(lab, SERVERS);
        }
        lab.crashAndRestartAll();
        // One command, so that the servers write something after the restart.
        agree(lab, SERVERS);
        lab.crashAndRestartAll();
        agree(lab, SERVERS);
    }
}
