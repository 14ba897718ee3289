package io.jangada.testkit.careless;

import static java.util.Objects.requireNonNull;

import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Limits;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.SnapshotPolicy;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualNetwork;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three members with a careless state machine, faults, and an operator who follows the advice in errors. */
final class CarelessRun {
    static final String TEMPORARY = "Input/output error";
    private static final int NEVER = Integer.MAX_VALUE;
    private static final String IMPOSSIBLE = "A skip is impossible";
    private static final Pattern SETTING = Pattern.compile("-Djangada.skipEntries=([\\w,-]+)");

    final Scheduler clock = new Scheduler();
    final CarelessChecks checks = new CarelessChecks();
    final CommandFailures commandFailures = new CommandFailures();
    final List<CarelessNode> nodes = new ArrayList<>();
    final Set<String> events = new TreeSet<>();
    final SimRandom random;
    /** The random stream for bad releases and clean closes. */
    final SimRandom releases;

    final VirtualNetwork network;
    final Path folder;
    final boolean sessions;
    final boolean hasFolders;
    final int kind;
    final SnapshotPolicy policy;
    final Limits limits;
    boolean hasClients;
    private final Set<Mistake> mistakes = EnumSet.noneOf(Mistake.class);
    private final List<String> trace = new ArrayList<>();
    private final Map<NodeId, String> lastErrors = new HashMap<>();
    private final Map<LogPosition, Set<NodeId>> skipRecords = new HashMap<>();
    private final Set<Long> recordedIndexes = new HashSet<>();
    private final Set<String> failures = new HashSet<>();
    private final Map<String, Integer> failuresLeft = new HashMap<>();
    private final long maxDelayNanos;
    /** The step from which the members get a release that fails at commands which the previous one applies. */
    private final int badReleaseStep;

    private final boolean outdatesAnswers;

    private long lastId = 3;
    private long linksChangedNanos;
    private int commands;
    private int poisons;

    CarelessRun(long seed, Path folder) {
        this.folder = folder;
        random = new SimRandom(seed);
        releases = new SimRandom(~seed);
        badReleaseStep = seed % 3 == 0 ? releases.below(120) : NEVER;
        outdatesAnswers = seed % 12 == 1;
        sessions = random.chance(0.5);
        hasFolders = seed % 8 != 0;
        kind = random.pick(List.of(0, 1, 2));
        policy = new SnapshotPolicy(random.pick(List.of(4, 15, 1_000)), 1 << 20);
        limits = random.chance(0.3) ? Limits.DEFAULT.withMaxAppendBytes(200) : Limits.DEFAULT;
        maxDelayNanos = random.pick(List.of(500_000L, 10_000_000L));
        network = new VirtualNetwork(clock, random, maxDelayNanos / 2);
        Set<Mistake> frequent = Set.of(
                Mistake.POISON,
                Mistake.TEMPORARY_FAILURE,
                Mistake.PARTIAL_FIX,
                Mistake.MEMBER_CLOCK_AHEAD,
                Mistake.RESTORED_FILE_CHANGED,
                Mistake.LIVE_FILE);
        Stream.of(Mistake.values())
                .filter(each -> random.chance(frequent.contains(each) ? 0.5 : 0.2))
                .forEach(mistakes::add);
        // The group tolerates one wrong clock.
        if (!sessions || has(Mistake.MEMBER_CLOCK_AHEAD)) {
            mistakes.remove(Mistake.MEMBER_CLOCK_BEHIND);
        }
        if (sessions || has(Mistake.LIVE_FILE_IN_FOLDER) || has(Mistake.SYMBOLIC_LINK)) {
            mistakes.remove(Mistake.LIVE_FILE);
        }
        if (badReleaseStep != NEVER || outdatesAnswers) {
            mistakes.add(Mistake.POISON);
            mistakes.removeAll(Set.of(Mistake.PARTIAL_FIX, Mistake.TEMPORARY_FAILURE));
        }
    }

    static <T> T unchecked(Callable<T> call) {
        try {
            return call.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    boolean has(Mistake mistake) {
        return mistakes.contains(mistake);
    }

    /** Returns whether the mistake happens this time. */
    boolean makes(Mistake mistake) {
        boolean makes = has(mistake) && random.chance(0.4);
        if (makes) {
            events.add(mistake.name());
        }
        return makes;
    }

    boolean usesFiles() {
        return has(Mistake.SYMBOLIC_LINK) || has(Mistake.FILE_REWRITTEN) || hasLiveFile();
    }

    boolean hasLiveFile() {
        return has(Mistake.LIVE_FILE) || has(Mistake.LIVE_FILE_IN_FOLDER);
    }

    long delay() {
        return random.between(50_000, maxDelayNanos);
    }

    void trace(String text) {
        if (trace.size() < 80) {
            trace.add(clock.now() / 1_000_000 + " ms: " + text);
        }
    }

    /** Returns the violated property with the trace, or "". */
    String run() {
        Membership first = Membership.ofVoters(NodeId.of(1), NodeId.of(2), NodeId.of(3));
        first.voters().forEach(id -> nodes.add(new CarelessNode(this, id, first)));
        try {
            nodes.get(0).fixed = has(Mistake.POISON) && makes(Mistake.PARTIAL_FIX);
            nodes.forEach(each -> each.fixed |= badReleaseStep != NEVER);
            hasClients = !has(Mistake.MEMBER_CLOCK_BEHIND);
            nodes.forEach(CarelessNode::restart);
            if (has(Mistake.MEMBER_CLOCK_BEHIND)) {
                openSessionsWithTwoClocks();
            }
            requireService();
            network.startFaults();
            if (outdatesAnswers) {
                network.drop(new OutdatedAnswers(this)::loses);
            }
            for (int step = 0; step < 150 && checks.violation.isEmpty(); step++) {
                step(step);
            }
            network.endFaults();
            nodes.forEach(each -> network.heal(each.id));
            linksChangedNanos = Math.max(linksChangedNanos, clock.now());
            requireService();
            deploy();
            requireService();
            if (network.lost() > 0 && network.repeated() > 0) {
                events.add("lost and repeated messages");
            }
            if (!checks.skipped.isEmpty()) {
                events.add("skipped " + checks.skipped.size());
            }
            return checks.violation.isEmpty()
                    ? ""
                    : checks.violation + "\n" + mistakes + " " + kind + "\n" + String.join("\n", trace);
        } finally {
            nodes.forEach(CarelessNode::close);
        }
    }

    /** The first sessions begin while the third member is down. The founding before them needs that member. */
    private void openSessionsWithTwoClocks() {
        events.add("MEMBER_CLOCK_BEHIND");
        pass(2_000);
        hasClients = true;
        nodes.forEach(CarelessNode::close);
        nodes.subList(0, 2).forEach(CarelessNode::restart);
        pass(5_000);
    }

    private void step(int number) {
        CarelessNode chosen = random.pick(nodes);
        while (random.chance(0.3)) {
            chosen.propose(nextCommand());
        }
        if (random.chance(0.03)) {
            snapshotUnderLoad(chosen);
        }
        if (random.chance(0.1)) {
            disturb(chosen);
        }
        if (number >= badReleaseStep && !events.contains("PARTIAL_FIX") && releases.chance(0.1)) {
            nodes.stream().filter(each -> each.fixed).findFirst().ifPresent(this::deployBadRelease);
        }
        random.pick(nodes).read();
        pass(100);
    }

    /** The last member with the previous release can lose its disk, after it alone has acknowledged a command. */
    private void deployBadRelease(CarelessNode member) {
        boolean isLast = nodes.stream().filter(each -> each.fixed).count() == 1;
        CarelessNode next = isLast && releases.chance(0.4) ? replace(member) : member;
        next.close();
        next.fixed = false;
        if (checks.acknowledged.stream().anyMatch(command -> command.startsWith("poison"))) {
            events.add("bad release after an acknowledgement");
        }
    }

    /** Restarts a member with corrected code and sends it commands, while the survey cannot reach it. */
    void correctOne(CarelessNode member, long silenceNanos) {
        events.addAll(List.of("PARTIAL_FIX", "corrected after its answer"));
        linksChangedNanos = clock.now() + silenceNanos;
        if (releases.chance(0.5)) {
            String setting = member.skipEntries;
            clock.after(2 * silenceNanos, () -> undoCorrection(member, setting));
        }
        member.fixed = true;
        member.skipEntries = "";
        member.restart();
        for (int i = 0; i < 6; i++) {
            clock.after(i * 50_000_000L, () -> member.propose("ok" + ++commands));
        }
    }

    /** Returns a member to the code and the setting with which it has failed, while the others still wait. */
    private void undoCorrection(CarelessNode member, String setting) {
        if (nodes.stream().filter(each -> each.fixed).toList().equals(List.of(member))) {
            events.add("correction undone");
            member.close();
            member.fixed = false;
            member.skipEntries = setting;
        }
    }

    private void snapshotUnderLoad(CarelessNode chosen) {
        chosen.takeSnapshot();
        for (int i = 0; i < 6; i++) {
            clock.after(i * 15_000_000L, () -> chosen.propose("ok" + ++commands));
        }
    }

    /** Checks the decision to skip a command, and can deploy corrected code before the members learn of it. */
    void skipRecorded(CarelessNode holder, Entry record, RaftStatus status) {
        long command = -ByteBuffer.wrap(record.payload()).getLong(1);
        Set<NodeId> holders =
                skipRecords.computeIfAbsent(new LogPosition(record.index(), record.term()), key -> new HashSet<>());
        long sinceNanos = clock.now() - 1_000_000_000;
        boolean decides = status.leads() && holders.isEmpty();
        if (decides) {
            recordedIndexes.add(command);
        }
        if (decides && status.membership().index() < record.index()) {
            Set<NodeId> failed = commandFailures.membersAt(command, clock.now());
            checks.require(
                    failed.containsAll(status.currentMembership().members()),
                    "NoNeedlessSkip",
                    "only " + new TreeSet<>(failed) + " have failed at entry " + command
                            + " without applying it later");
        }
        if (decides && linksChangedNanos < sinceNanos && !network.isIsolated(holder.id)) {
            for (CarelessNode each : nodes) {
                checks.require(
                        network.isIsolated(each.id) || !each.hasApplied(command, sinceNanos),
                        "NoNeedlessSkip",
                        each.id + " has applied entry " + command + " and is reachable");
            }
        }
        if (holders.add(holder.id)
                && holders.size() == nodes.size()
                && !events.contains("PARTIAL_FIX")
                && random.chance(0.5)
                // This can cost a member, and so needs the end of an earlier replacement.
                && isComplete()) {
            events.add("PARTIAL_FIX");
            clock.after(0, this::deploy);
        }
    }

    private String nextCommand() {
        commands++;
        if (poisons < 2 && random.chance(poisons == 0 ? 0.1 : 0.5) && makes(Mistake.POISON)) {
            poisons++;
            if (lastId > 3 && !isComplete()) {
                // The removal of the replaced member can follow this command in the log.
                events.add("skip refused");
            }
            return "poison" + commands;
        } else if (makes(Mistake.INVALID_COMMAND)) {
            return "invalid" + commands;
        } else if (failuresLeft.size() < 2 && random.chance(0.1) && makes(Mistake.TEMPORARY_FAILURE)) {
            failuresLeft.put("ok" + commands, 1 + random.below(5));
            return "ok" + commands;
        }
        return (makes(Mistake.NULL_RESULT) ? "null" : sessions && makes(Mistake.CODEC_THROWS) ? "odd" : "ok")
                + commands;
    }

    boolean failsTemporarily(long index, String command) {
        return failuresLeft.getOrDefault(command, 0) > 0
                // If the failures of all members count at once, no node can distinguish it from a poison command.
                && commandFailures.membersAt(index, clock.now()).size() < 2
                && random.chance(0.5)
                && failuresLeft.merge(command, -1, Integer::sum) >= 0;
    }

    /** Restarts all members with the codes of one, and removes them later, as the warning of the members advises. */
    private void skipHastily(List<String> codes) {
        events.add("hasty skip");
        for (CarelessNode each : nodes) {
            each.skipEntries = String.join(",", codes) + (each.skipEntries.isEmpty() ? "" : "," + each.skipEntries);
            each.close();
        }
        clock.after(
                4_000_000_000L,
                () -> nodes.forEach(each -> {
                    each.skipEntries = codesIn(each.skipEntries)
                            .filter(code -> !codes.contains(code))
                            .collect(Collectors.joining(","));
                    each.close();
                }));
    }

    private static Stream<String> codesIn(String setting) {
        return Stream.of(setting.split(",")).filter(code -> !code.isEmpty());
    }

    private void disturb(CarelessNode chosen) {
        if (random.chance(0.3)) {
            linksChangedNanos = Math.max(linksChangedNanos, clock.now());
            boolean isolates = !network.isIsolated(chosen.id);
            nodes.forEach(each -> network.heal(each.id));
            if (isolates) {
                network.isolate(chosen.id);
            }
            trace(chosen.id + " isolated: " + isolates);
            return;
        }
        // The member with corrected code can need a replacement, and a group survives the loss of only one.
        boolean dispensable = chosen == nodes.get(0) || !has(Mistake.PARTIAL_FIX) || !has(Mistake.POISON);
        CarelessNode next = random.chance(0.2) && dispensable && !outdatesAnswers ? replace(chosen) : chosen;
        next.close();
        if (next == nodes.get(0) && poisons > 0 && makes(Mistake.PARTIAL_FIX)) {
            next.fixed = true;
            next.skipEntries = "";
        }
        next.sessions = sessions || makes(Mistake.SESSIONS_ADDED_LATER);
    }

    /** Restarts all members. If one has corrected code, all get it. Otherwise the setting is the only way out. */
    private void deploy() {
        for (CarelessNode each : nodes) {
            each.close();
            if (events.contains("PARTIAL_FIX")) {
                each.fixed = true;
                each.skipEntries = "";
            }
        }
    }

    private boolean isComplete() {
        Set<NodeId> ids = nodes.stream().map(each -> each.id).collect(Collectors.toSet());
        return nodes.stream()
                .filter(each -> each.node != null)
                .map(each -> requireNonNull(each.node).status().raft())
                .anyMatch(status -> status.commitIndex() >= status.membership().index()
                        && !status.currentMembership().isJoint()
                        && ids.equals(Set.copyOf(status.currentMembership().voters())));
    }

    /** Erases a member if the others are a quorum without it. */
    private CarelessNode replace(CarelessNode old) {
        if (!isComplete() && (old.id.value() != lastId || lastId == 3)) {
            return old;
        }
        old.close();
        CarelessNode next = new CarelessNode(this, NodeId.of(++lastId), Membership.NONE);
        next.fixed = old.fixed;
        next.skipEntries = old.skipEntries;
        nodes.set(nodes.indexOf(old), next);
        trace(next.id + " replaces " + old.id);
        if (poisons > 0) {
            events.add("skip refused");
        }
        return next;
    }

    void followAdvice(CarelessNode stopped, String error) {
        trace(stopped.id + " stops: " + error.replaceAll("(?<=.{190}).*", ""));
        Matcher setting = SETTING.matcher(error);
        String previous = stopped.skipEntries;
        stopped.skipEntries = setting.find() ? setting.group(1) : previous;
        checks.require(
                !error.contains("you can skip") || commandFailures.latestIndex(stopped.id) > stopped.everApplied,
                "NoNeedlessSkip",
                stopped.id + " offers to skip an entry that it has applied");
        if (error.contains(TEMPORARY)) {
            checks.require(error.contains("First restart only this node"), "NoNeedlessSkip", error);
            List<String> added = codesIn(stopped.skipEntries)
                    .filter(code -> codesIn(previous).noneMatch(code::equals))
                    .toList();
            stopped.skipEntries = previous;
            if (random.chance(0.7)) {
                skipHastily(added);
            }
        } else if (error.contains("Run the previous program without sessions") && stopped.sessions != sessions) {
            events.add(stopped.node == null ? "sessions refused at the start" : "sessions refused later");
            stopped.sessions = false;
        } else if (error.contains("the group has skipped") && events.contains("PARTIAL_FIX")) {
            events.add("stopped after applying");
            stopped.store = new CarelessMachine.Store();
            if (error.equals(lastErrors.put(stopped.id, error)) && previous.equals(stopped.skipEntries)) {
                replace(stopped);
            }
        } else if (error.contains(IMPOSSIBLE)) {
            events.add("skip refused");
            checks.require(!checks.committedPoison.isEmpty() && !stopped.fixed, "NoNeedlessStop", error);
            // The operator tries each code that any member has offered.
            stopped.skipEntries = allCodes().collect(Collectors.joining(","));
        } else {
            // A member that got the setting before it reached the command tries it once.
            boolean isNew = failures.add(stopped.id + error) || !previous.equals(stopped.skipEntries);
            checks.require(!checks.committedPoison.isEmpty() && !stopped.fixed && isNew, "NoNeedlessStop", error);
        }
        stopped.close();
    }

    private Stream<String> allCodes() {
        return nodes.stream().flatMap(each -> codesIn(each.skipEntries)).distinct();
    }

    /** Deploys corrected code, and keeps only the codes of the commands for which a leader has decided a skip. */
    private void correctCode() {
        String kept = allCodes()
                .filter(code -> code.contains("-") && recordedIndexes.contains(Long.valueOf(code.split("-", -1)[1])))
                .collect(Collectors.joining(","));
        events.add("PARTIAL_FIX");
        deploy();
        nodes.forEach(each -> each.skipEntries = kept);
    }

    private void pass(long millis) {
        network.runFor(millis * 1_000_000);
        for (CarelessNode each : List.copyOf(nodes)) {
            LocalNode<?> node = each.node;
            if (!each.error().isEmpty()) {
                followAdvice(each, each.error());
            } else if (node == null && random.chance(0.4)) {
                each.restart();
            } else if (node != null && node.status().raft().leads()) {
                changeMembers(node);
                if (each.fixed && !nodes.get(1).skipEntries.isEmpty() && random.chance(0.1)) {
                    // Only a leader that waits before a command decides to skip it.
                    node.stepDown();
                }
            }
        }
    }

    private void changeMembers(RaftNode<?> leader) {
        Membership members = leader.status().raft().currentMembership();
        List<NodeId> wanted = nodes.stream().map(each -> each.id).toList();
        // The replacement comes first, because a removal declares that the group can skip without that member.
        Stream.<Stream<MembershipStep>>of(
                        wanted.stream()
                                .filter(id -> !members.isMember(id))
                                .map(id -> new MembershipStep.AddLearner(id, MemberInfo.UNKNOWN)),
                        members.members().stream()
                                .filter(id -> !wanted.contains(id))
                                .map(MembershipStep.Remove::new),
                        wanted.stream().filter(id -> !members.isVoter(id)).map(MembershipStep.Promote::new))
                .flatMap(steps -> steps)
                .findFirst()
                .ifPresent(step -> leader.changeMembership(MembershipChange.of(step), Duration.ofSeconds(2)));
    }

    /** Requires that each member executes a command, and that all then have the same state. */
    private void requireService() {
        for (int attempt = 0; attempt < 1_000 && checks.violation.isEmpty(); attempt++) {
            if (attempt == 20 && (events.contains("skip refused") || badReleaseStep != NEVER)) {
                correctCode();
            } else if (attempt == 40 && events.contains("PARTIAL_FIX")) {
                // The others wait because one member has applied the command. Their warning advises this.
                deploy();
            }
            List<String> sent = new ArrayList<>();
            for (CarelessNode each : nodes) {
                sent.add("ok" + ++commands);
                each.propose("ok" + commands);
            }
            pass(300);
            List<CompletableFuture<List<String>>> reads =
                    nodes.stream().map(CarelessNode::read).toList();
            pass(200);
            if (checks.acknowledged.containsAll(sent)
                    && reads.stream().allMatch(read -> read.isDone() && !read.isCompletedExceptionally())
                    && reads.stream().map(CompletableFuture::join).distinct().count() == 1) {
                return;
            }
        }
        checks.require(
                false,
                "Progress",
                nodes.stream()
                        .map(each ->
                                each.node == null ? "down" : each.node.status().toString())
                        .toList());
    }
}
