package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.OperatedHistory.Release;
import io.jangada.api.GroupId;
import io.jangada.api.ReadLevel;
import io.jangada.core.RaftStatus;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.storage.ForcedMembership;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.disk.Survival;
import io.jangada.testkit.sim.SimRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** An operator with rollouts that trust readiness, a second environment, restore drills and recoveries. */
final class OperatorOfPods {
    private static final Pattern FILE = Pattern.compile("RECOVER-\\w+");
    private static final Pattern SURVIVOR = Pattern.compile("let (\\S+) continue alone");
    private static final Pattern CODE = Pattern.compile("recovery code (\\S+)");

    private final OperatedWorld world;
    private final SimRandom random;
    private final Production group;
    private final List<OperatedMachine> pods;

    OperatorOfPods(OperatedWorld world) {
        this.world = world;
        this.random = world.random;
        this.group = new Production(world);
        this.pods = group.pods;
    }

    void run() {
        try {
            operate();
        } catch (SafetyViolation e) {
            boolean isStall = e.promise().equals("Healing")
                    || String.valueOf(e.getMessage()).contains("not all of");
            if (!isStall || !waitsForSuspect()) {
                throw e;
            }
            world.events.add("suspect keeps its snapshot");
        }
    }

    /**
     * With a wrong digest, all members are suspects and send no snapshot. Only a corrected release heals that, and not
     * one without a digest.
     */
    private boolean waitsForSuspect() {
        List<OperatedMachine> running = world.running();
        return running.stream()
                .filter(pod -> pod.release == Release.UNORDERED_DIGEST || pod.release == Release.WITHOUT_DIGEST)
                .map(OperatedMachine::status)
                .filter(status -> status.isSuspect(status.raft().self()))
                .anyMatch(suspect -> running.stream()
                        .anyMatch(pod -> pod.status().raft().lastIndex() + 1
                                < suspect.raft().firstIndex()));
    }

    private void operate() {
        bootstrap(random.pick(List.of(Release.WITHOUT_DIGEST, Release.GOOD, Release.GOOD, Release.UNORDERED_DIGEST)));
        for (int left = 1 + random.below(2); left > 0 && pods.size() > 2; left--) {
            group.mustServe = true;
            switch (random.below(9)) {
                case 0 -> useStaleRecords();
                case 1 -> startCopies();
                case 2, 5 -> recover();
                case 3 -> corrupt();
                case 4 -> rollBrokenRelease();
                default -> roll();
            }
            if (!pods.isEmpty()) {
                settle();
            }
        }
        if (group.listed && pods.size() == 3 && random.chance(0.5)) {
            replaceAddress();
        } else if (group.listed && pods.size() == 5 && random.chance(0.5)) {
            chooseSurvivor();
        } else if (!group.listed && pods.size() > 2 && random.chance(0.5)) {
            announceAddress();
        } else if (pods.size() > 2) {
            cutPower();
            settle();
            new EmptyPods(group).run();
        }
    }

    /** A data folder starts at a new address, and its program tells the group. The original may still run. */
    private void announceAddress() {
        boolean copied = random.chance(0.4);
        world.happens(copied ? "copy announced" : "address announced");
        OperatedMachine old = random.pick(pods);
        OperatedMachine moved = world.newMachine(0, 10 + old.number);
        if (!copied) {
            old.kill();
            pods.set(pods.indexOf(old), moved);
        }
        moved.id = old.id;
        moved.release = old.release;
        moved.disk = old.disk.copy();
        moved.disk.crash(Survival.EVERYTHING);
        group.configure(moved, pods, false);
        group.start(moved);
        world.pause();
        MembershipStep step = new MembershipStep.Describe(NodeId.of(moved.id), MemberInfo.at(moved.address()));
        for (int left = 3; left > 0; left--) {
            var change = requireNonNull(moved.node).changeMembership(MembershipChange.of(step), Duration.ofSeconds(4));
            world.await(5_000, change::isDone);
        }
        settle();
        world.require(
                !copied || pods.stream().noneMatch(pod -> pod.senders.contains(moved)),
                "CopiesAreSilent",
                "a copy has sent Raft messages to production");
        String address = group.leader().members().infoOf(step.node()).address();
        world.require(address.equals((copied ? old : moved).address()), "Healing", "the group has " + address);
    }

    /** All pods restart with an old commit index, so the next leader has to catch up too. */
    private void cutPower() {
        world.happens("power failure");
        group.mustServe = false;
        world.serving();
        pods.forEach(OperatedMachine::kill);
        pods.forEach(group::start);
        group.awaitReady(pods);
    }

    /** Two of five pods survive: a previous leader with uncommitted entries, and a pod with later commands. */
    private void chooseSurvivor() {
        world.happens("choice of a survivor");
        group.mustServe = false;
        OperatedMachine previous = group.leader();
        previous.isolated = true;
        IntStream.range(0, random.below(100)).forEach(_ -> world.propose(previous));
        group.requireService(group.without(previous));
        OperatedMachine current = random.pick(group.without(previous));
        long surviving = current.state.latest;
        group.pass(500);
        group.without(previous).stream().filter(pod -> pod != current).forEach(OperatedMachine::erase);
        world.running().stream().filter(pod -> random.chance(0.5)).forEach(group::start);
        group.pass(2_500);
        world.partition(false);
        group.pass(7_000);
        String address = advice(random.pick(world.running()), SURVIVOR).group(1);
        OperatedMachine chosen = address.equals(current.address()) ? current : previous;
        group.without(chosen).forEach(pod -> pod.mayFail = true);
        // The recovery may lose only the commands that no survivor has.
        world.acknowledged = surviving;
        continueAlone(chosen, List.of(chosen));
        group.requireService(List.of(chosen));
    }

    /** One rollout removes an address and lists another one, whose pod starts first if the old one is lost. */
    private void replaceAddress() {
        world.happens("address replaced");
        OperatedMachine old = pods.remove(random.below(3));
        Release release = old.release;
        boolean lost = random.chance(0.4);
        if (lost) {
            world.happens("lost address replaced");
            old.kill();
        }
        pods.add(lost ? 0 : random.below(3), world.newMachine(0, 4));
        group.mustServe = true;
        group.leaving = lost ? 0 : 1;
        MemberList list = MemberList.of(
                        pods.stream().map(OperatedMachine::address).toList())
                .removing(List.of(old.address()));
        for (OperatedMachine pod : pods) {
            pod.settings = builder -> builder.members(list.self(pod.address()));
            deploy(pod, release, !world.hasCredential);
            // Without a credential, the new pod and its vote in comparisons are missing until the leader lists it.
            if (world.hasCredential || (!lost && pod.number != 4)) {
                group.awaitReady(List.of(pod));
            } else {
                world.await(3_000, () -> Production.isReady(pod));
            }
            if (!lost) {
                world.pause();
            }
        }
        if (!world.hasCredential && !lost) {
            // The old pod may lead.
            old.settings = builder -> builder.members(list.self(old.address()));
            old.restart();
        }
        group.awaitReady(pods);
        world.require(
                world.await(
                        20_000,
                        () -> pods.stream()
                                .allMatch(pod -> pod.members().members().size() == 3)),
                "Healing",
                old + " is still a member");
        old.kill();
        group.leaving = 0;
        settle();
    }

    private void settle() {
        group.awaitReady(pods);
        group.pass(2_000);
        group.requireService(pods);
        pods.forEach(pod -> pod.mayFail = false);
    }

    private void bootstrap(Release release) {
        pods.forEach(pod -> pod.release = release);
        pods.forEach(pod -> group.configure(pod, pods, false));
        if (group.listed && random.chance(0.2)) {
            world.happens("growth from one");
            OperatedMachine first = pods.get(0);
            group.configure(first, List.of(first), false);
            group.start(first);
            group.requireService(List.of(first));
            group.start(pods.get(1));
            world.pause();
            pods.get(1).erase();
            group.without(first).forEach(group::start);
            if (!world.hasCredential) {
                group.configure(first, pods, false);
                group.start(first);
            }
            settle();
            if (random.chance(0.5) && world.hasCredential) {
                returnWithOldList(first);
            }
            group.configure(first, pods, false);
            group.start(first);
        } else {
            pods.forEach(group::start);
        }
        settle();
    }

    /** The others have cached the previous IP address, so the first pod bootstraps a second group. */
    private void returnWithOldList(OperatedMachine first) {
        world.happens("second group");
        first.erase();
        OperatedMachine again = new OperatedMachine(world, 0, first.number);
        again.settings = first.settings;
        again.restart();
        group.awaitReady(List.of(again));
        world.resolve(first, again);
        world.require(world.await(10_000, () -> !again.runs()), "NoSplitBrain", "the second group continues");
        again.kill();
        world.resolve(first, first);
    }

    private void deploy(OperatedMachine pod, Release release, boolean keepsVolume) {
        if (keepsVolume) {
            pod.kill();
        } else {
            pod.erase();
        }
        group.pass(random.between(0, 1_500));
        pod.release = release;
        pod.restoreNanos = random.chance(0.5) ? 0 : random.between(0, 4 * Production.SECOND);
        pod.digestNanos = random.chance(0.5) ? 0 : random.between(0, 2 * Production.SECOND);
        group.start(pod);
        pod.restoreNanos = 0;
    }

    private void roll() {
        boolean volumes = !group.listed || random.chance(0.4);
        boolean surges = !volumes && random.chance(0.4);
        Release release = random.pick(List.of(Release.GOOD, Release.NEW_DIGEST_FORMAT, Release.WITHOUT_DIGEST));
        world.happens(surges ? "surge" : "rollout");
        for (int i = pods.size() - 1; i >= 0; i--) {
            // The corrected majority outvotes the rest.
            pods.forEach(each -> each.mayFail |= each.release == Release.UNORDERED_DIGEST && release == Release.GOOD);
            OperatedMachine old = pods.get(i);
            OperatedMachine pod = surges ? world.newMachine(0, old.number) : old;
            pod.settings = old.settings;
            pods.set(i, pod);
            deploy(pod, release, volumes);
            pod.mayFail = false;
            group.awaitReady(List.of(pod));
            if (surges) {
                old.kill();
            }
        }
    }

    private void rollBrokenRelease() {
        OperatedMachine pod = random.pick(pods);
        Release previous = pod.release;
        boolean wrong = previous == Release.GOOD && group.listed && random.chance(0.7);
        world.happens(wrong ? "wrong release" : "rollback");
        pod.mayFail = true;
        deploy(pod, wrong ? Release.WRONG : Release.TOO_OLD, !group.listed || random.chance(0.5));
        world.await(20_000, () -> !pod.runs());
        group.requireService(group.without(pod));
        deploy(pod, previous, !wrong);
    }

    private void useStaleRecords() {
        world.happens("stale record");
        long cluster = random.between(1, 2);
        List<OperatedMachine> staging = IntStream.rangeClosed(1, random.pick(List.of(1, 3, 3)))
                .mapToObj(number -> world.newMachine(1, number))
                .toList();
        for (OperatedMachine each : staging) {
            each.cluster = cluster;
            group.configure(each, staging, false);
        }
        if (group.listed && staging.size() > 1 && random.chance(0.6)) {
            startWithStaleRecord(staging);
        }
        staging.stream().filter(each -> each.node == null).forEach(OperatedMachine::restart);
        group.awaitReady(staging);
        group.pass(1_500);
        OperatedMachine lost = random.pick(pods);
        lost.kill();
        world.resolve(
                lost,
                lost.number <= staging.size() && random.chance(0.7)
                        ? staging.get(lost.number - 1)
                        : random.pick(staging));
        world.pause();
        if (random.chance(0.5)) {
            OperatedMachine next = random.pick(group.without(lost));
            if (group.listed && pods.size() > 3 && random.chance(0.5)) {
                next.erase();
            }
            group.start(next);
        }
        group.pass(4_000);
        group.requireService(
                group.without(lost).stream().filter(OperatedMachine::hasEntries).toList());
        world.require(
                staging.stream()
                        .allMatch(each -> Production.isReady(each)
                                && each.members().members().size() == staging.size()),
                "HealthyGroupServes",
                "production has disturbed staging");
        staging.forEach(OperatedMachine::kill);
        world.resolve(lost, lost);
        group.start(lost);
    }

    /** The name of a pod that has not started leads the empty pods of staging to production. */
    private void startWithStaleRecord(List<OperatedMachine> staging) {
        world.happens("stale record at a first start");
        OperatedMachine leader = group.leader();
        Membership before = leader.members();
        OperatedMachine late = leader.number <= staging.size() && random.chance(0.7)
                ? staging.get(leader.number - 1)
                : random.pick(staging);
        world.resolve(late, pods.get(late.number - 1));
        staging.stream().filter(each -> each != late).forEach(OperatedMachine::restart);
        world.require(
                !world.await(4_000, () -> !leader.members().equals(before)),
                "HealthyGroupServes",
                "staging has changed the members of production");
        world.resolve(late, late);
    }

    private void startCopies() {
        boolean moved = random.chance(0.5);
        boolean recovered = random.chance(0.25);
        world.happens(recovered ? "recovered copy" : moved ? "copies with membersMoved" : "copies");
        List<OperatedMachine> copies = new ArrayList<>();
        for (OperatedMachine pod : pods) {
            OperatedMachine copy = world.newMachine(0, 10 + pod.number);
            copy.id = pod.id;
            copy.disk = pod.disk.copy();
            copy.disk.crash(Survival.EVERYTHING);
            copies.add(copy);
        }
        OperatedMachine restarted = random.pick(pods);
        if (recovered) {
            keepOnly(copies.get(0), List.of(pods.get(0).status().raft().self()));
            copies.subList(1, copies.size()).clear();
        } else if (random.chance(0.3)) {
            restarted.kill();
        }
        List<OperatedMachine> named = new ArrayList<>(copies);
        named.addAll(pods.subList(copies.size(), pods.size()));
        for (OperatedMachine copy : copies) {
            group.configure(copy, named, moved);
            copy.restart();
        }
        world.pause();
        group.pass(200);
        restarted.kill();
        group.pass(4_000);
        group.requireService(group.without(restarted));
        world.require(
                pods.stream().allMatch(pod -> Collections.disjoint(pod.senders, copies)),
                "CopiesAreSilent",
                "a copy has sent Raft messages to production");
        world.require(
                recovered || copies.stream().noneMatch(Production::isReady), "CopiesAreSilent", "a copy is ready");
        group.start(restarted);
        group.awaitReady(pods);
        copies.forEach(OperatedMachine::kill);
    }

    private void keepOnly(OperatedMachine machine, List<NodeId> voters) {
        try {
            ForcedMembership.Survivor log = ForcedMembership.describe(machine.disk);
            Membership rest =
                    ForcedMembership.only(requireNonNull(log.membership()).membership(), voters);
            ForcedMembership.append(machine.disk, machine.logOptions(), rest, log.nextTerm());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void recover() {
        world.happens("recovery");
        group.mustServe = false;
        world.mayFork = true;
        OperatedMachine survivor = random.chance(0.5) ? group.leader() : random.pick(pods);
        List<OperatedMachine> lost = new ArrayList<>(group.without(survivor));
        if (!group.listed && survivor == group.leader() && lost.size() > 2) {
            world.happens("recovery with two members");
            lost.remove(0);
        }
        List<OperatedMachine> kept =
                pods.stream().filter(pod -> !lost.contains(pod)).toList();
        boolean continues = random.chance(0.5);
        if (continues) {
            // Both groups could commit a command that is in flight, but the history has one parent for each command.
            world.awaitIdle(2_000, () -> false);
        }
        world.keepsConnections = continues && random.chance(0.8);
        lost.forEach(pod -> pod.mayFail = true);
        lost.forEach(pod -> pod.isolated = continues);
        lost.stream().filter(pod -> !continues).forEach(OperatedMachine::kill);
        group.pass(1_500);
        continueAlone(survivor, kept);
        boolean overtaken = continues && raiseTerm(lost);
        group.requireService(kept);
        long token = survivor.status().raft().term();
        world.require(
                overtaken
                        || lost.stream()
                                .filter(OperatedMachine::runs)
                                .allMatch(pod -> pod.status().raft().term() < token),
                "TermsRise",
                "the recovered group repeats term " + token + " of the lost one");
        world.acknowledged = survivor.state.latest;
        world.mayFork = continues;
        world.partition(false);
        lost.stream().filter(pod -> !continues).forEach(group::start);
        world.require(
                world.await(10_000, () -> lost.stream().noneMatch(OperatedMachine::runs)),
                "RecoveryWins",
                "the previous group continues");
        world.mayFork = false;
        kept.forEach(OperatedMachine::kill);
        lost.forEach(group::start);
        group.pass(4_000);
        world.require(
                lost.stream().allMatch(pod -> pod.hasEntries() && !Production.isReady(pod)),
                "RecoveryWins",
                "the previous group returns after a restart, or has lost its data");
        kept.forEach(group::start);
        lost.forEach(OperatedMachine::erase);
        if (group.listed) {
            lost.forEach(group::start);
        } else {
            pods.removeAll(lost);
        }
    }

    /** Either group can have the higher term when the partition ends. Returns true if that is the lost one. */
    private boolean raiseTerm(List<OperatedMachine> lost) {
        int transfers = random.pick(List.of(0, 4, 5));
        boolean overtakes = transfers == 5 && lost.size() > 1;
        if (overtakes) {
            // Stands for more elections than a recovery skips.
            RaftStatus from = lost.get(0).status().raft();
            NodeId to = lost.get(1).status().raft().self();
            requireNonNull(lost.get(0).transport)
                    .send(GroupId.FIRST, new VoteResponse(from.self(), to, from.term() + (1L << 52), false));
            group.pass(1_500);
        }
        for (int left = transfers; left > 0; left--) {
            NodeId next = lost.get(left % lost.size()).status().raft().self();
            lost.stream()
                    .filter(pod -> pod.status().raft().leads())
                    .forEach(pod -> requireNonNull(pod.node).transferLeadership(next, Duration.ofSeconds(1)));
            group.pass(300);
        }
        return overtakes;
    }

    private void continueAlone(OperatedMachine survivor, List<OperatedMachine> kept) {
        if (!group.listed) {
            survivor.kill();
            keepOnly(survivor, kept.stream().map(pod -> NodeId.of(pod.id)).toList());
            group.start(survivor);
        } else if (random.chance(0.5)) {
            world.happens("recovery without a restart");
            survivor.disk.replace(advice(survivor, FILE).group(), new byte[0]);
        } else {
            MemberList list = MemberList.of(
                            pods.stream().map(OperatedMachine::address).toList())
                    .self(survivor.address())
                    .recovering(advice(survivor, CODE).group(1));
            survivor.settings = builder -> builder.members(list);
            group.start(survivor);
        }
    }

    private Matcher advice(OperatedMachine machine, Pattern pattern) {
        Matcher found = pattern.matcher("");
        world.require(
                world.await(
                        20_000,
                        () -> found.reset(String.valueOf(machine.status().waitingFor()))
                                .find()),
                "RecoveryWins",
                "the advice lacks " + pattern);
        return found;
    }

    private void corrupt() {
        if (!group.listed || pods.get(0).release != Release.GOOD) {
            return;
        }
        // Ends the comparisons of an earlier rollout.
        CompletableFuture<?> compared = requireNonNull(group.leader().node).compareStates(Duration.ofMinutes(1));
        world.await(60_000, compared::isDone);
        group.pass(500);
        if (pods.size() == 3 && random.chance(0.5)) {
            copyWrongState(group.leader());
            return;
        }
        world.happens("outvoted replica restarts");
        OperatedMachine pod = random.pick(pods);
        storeWrongState(pod);
        requireNonNull(pod.node).compareStates(Duration.ofMinutes(1));
        world.require(world.await(20_000, () -> !pod.runs()), "VerdictStays", pod + " is not outvoted");
        group.start(pod);
        world.await(8_000, () -> {
            requireNonNull(pod.node)
                    .read(random.pick(List.of(ReadLevel.LOCAL, ReadLevel.LINEARIZABLE)), () -> pod.state.wrong)
                    .thenAccept(wrong -> world.report(!wrong, "VerdictStays", pod + " serves its wrong state"));
            return !pod.runs();
        });
        deploy(pod, Release.GOOD, false);
    }

    private void storeWrongState(OperatedMachine pod) {
        pod.mayFail = true;
        pod.state.wrong = true;
        for (int i = 0; i < 5; i++) {
            world.serving();
        }
        world.await(10_000, requireNonNull(pod.node).takeSnapshot()::isDone);
    }

    /** A member gets the snapshot of a wrong leader while the only right replica is down. */
    private void copyWrongState(OperatedMachine leader) {
        world.happens("wrong state copied");
        group.mustServe = false;
        OperatedMachine right = group.without(leader).get(0);
        OperatedMachine lagging = group.without(leader).get(1);
        lagging.kill();
        storeWrongState(leader);
        right.kill();
        lagging.mayFail = true;
        group.start(lagging);
        world.await(30_000, () -> lagging.state.wrong);
        world.pause();
        if (random.chance(0.5)) {
            group.start(lagging);
        }
        group.start(right);
        group.pass(12_000);
        pods.clear();
    }
}
