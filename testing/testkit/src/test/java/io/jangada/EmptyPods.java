package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.testkit.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Starts empty pods beside a healthy group: a stranger, and a majority without its volumes. */
final class EmptyPods {
    private final OperatedWorld world;
    private final Production group;
    private final List<OperatedMachine> pods;
    private final SimRandom random;

    EmptyPods(Production group) {
        this.world = group.world;
        this.group = group;
        this.pods = group.pods;
        this.random = world.random.fork("empty pods");
    }

    void run() {
        if (!world.hasCredential && random.chance(0.5)) {
            startStranger();
        }
        if (!group.listed || random.chance(0.3)) {
            eraseMajority();
        }
    }

    /** A developer copies the settings, and adds the address of another machine or puts it in place of a member. */
    private void startStranger() {
        world.happens("stranger");
        OperatedMachine stranger = world.newMachine(0, 19);
        // The leader decides, also if the stranger takes the connections for protected ones.
        stranger.hasCredential = random.chance(0.5);
        List<OperatedMachine> named = new ArrayList<>(pods);
        named.add(stranger);
        group.configure(stranger, named, false);
        if (group.listed && random.chance(0.4)) {
            OperatedMachine replaced = named.remove(random.below(pods.size()));
            stranger.settings = builder -> builder.members(
                    MemberList.of(named.stream().map(OperatedMachine::address).toList())
                            .removing(List.of(replaced.address()))
                            .self(stranger.address()));
        }
        stranger.restart();
        group.pass(2_000);
        CompletableFuture<Long> write = world.propose(stranger);
        group.pass(2_500);
        world.require(
                write.isCompletedExceptionally()
                        && stranger.status().raft().lastIndex() == 0
                        && pods.stream().allMatch(pod -> pod.members().members().size() == pods.size()),
                "NoStranger",
                stranger + " has data or a vote");
        stranger.kill();
    }

    /** The survivors are down, unreachable or restarted without a quorum, for longer than any timeout. */
    private void eraseMajority() {
        world.happens(group.listed ? "erased majority with a list" : "erased majority with ids");
        group.mustServe = false;
        world.mayFork = false;
        List<OperatedMachine> erased = new ArrayList<>(pods);
        List<OperatedMachine> survivors = new ArrayList<>();
        for (int left = 1 + random.below(pods.size() / 2); left > 0; left--) {
            survivors.add(erased.remove(random.below(erased.size())));
        }
        int absence = random.below(3);
        survivors.forEach(pod -> pod.isolated = absence == 0);
        survivors.stream().filter(pod -> absence != 0).forEach(OperatedMachine::kill);
        erased.forEach(OperatedMachine::erase);
        erased.forEach(pod -> pod.mayFail = true);
        erased.forEach(group::start);
        requireNoGroup(erased, absence == 2 ? random.between(0, 2_000) : random.between(6_000, 15_000));
        for (OperatedMachine pod : absence == 2 ? List.<OperatedMachine>of() : erased) {
            String reason = String.valueOf(pod.status().waitingFor());
            world.require(
                    survivors.stream().allMatch(survivor -> reason.contains(survivor.address() + ": ")),
                    "AllFoundersEmpty",
                    pod + " does not name all missing members: " + reason);
        }
        world.partition(false);
        survivors.stream().filter(pod -> pod.node == null).forEach(group::start);
        requireNoGroup(erased, 3_000);
    }

    private void requireNoGroup(List<OperatedMachine> erased, long millis) {
        boolean founded = world.await(
                millis,
                () -> erased.stream().anyMatch(pod -> requireNonNull(pod.data()).leads()));
        world.require(!founded, "AllFoundersEmpty", "erased pods have founded a second group");
    }
}
