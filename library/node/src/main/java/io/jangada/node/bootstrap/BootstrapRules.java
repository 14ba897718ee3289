package io.jangada.node.bootstrap;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.Addresses;
import io.jangada.core.membership.FoundingRule;
import io.jangada.core.membership.Succession;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next step of an instance with a list of members, from one round of answers. The nodes of the library and
 * the pods of the server share these rules:
 *
 * <ul>
 *   <li>The first address bootstraps a group, if the {@link FoundingRule} holds and all have the same settings.
 *   <li>All other changes go through the leader, and so need a quorum.
 *   <li>An empty data folder is a new member. It replaces the previous member at its address, whose votes are lost.
 *   <li>A longer list adds members, and a shorter one removes none. So old and new lists never undo each other.
 *   <li>Only the list of the leader admits a new address, unless all peers prove a credential.
 * </ul>
 */
public final class BootstrapRules {
    /** The actions of an instance. */
    public enum Action {
        WAIT,

        /** Waits for members that may be lost. The operator can recover the group. */
        WAIT_FOR_QUORUM,

        /** Waits without Raft messages, because the data folder may be a copy. */
        WAIT_SILENTLY,
        BOOTSTRAP,
        REQUEST_CHANGE,
        RECOVER,
        NOTHING
    }

    /**
     * An action and its reason.
     *
     * @param waitingFor continues the words "waits for"
     * @param basis the report of the leader for a change; otherwise that of the instance itself
     */
    public record Decision(Action action, String waitingFor, InstanceReport basis) {}

    private final InstanceReport own;
    private final InstanceSettings settings;
    private final SortedMap<String, InstanceReport> answers = new TreeMap<>(Addresses.ORDER);
    private final NavigableMap<String, String> problems = new TreeMap<>(Addresses.ORDER);
    private boolean hasLeft;
    private boolean hasCredential;
    private String recoveryFile = "";

    public BootstrapRules(InstanceReport own) {
        this.own = own;
        this.settings = own.settings();
        answers.put(own.address(), own);
    }

    /** Records the answer from an address. An outdated DNS record can lead to another instance. */
    public void answered(String address, InstanceReport report) {
        if (report.settings().cluster() != settings.cluster()) {
            problems.put(address, "it has another cluster id");
        } else if (!report.isAt(address)) {
            problems.put(address, "it calls itself " + report.address());
        } else if (!report.id().equals(own.id())) {
            answers.put(address, report);
        }
    }

    /** Records that an address has not answered. Some networks keep an instance from reaching its own address. */
    public void failed(String address, String why) {
        if (!own.isAt(address)) {
            problems.put(address, why);
        }
    }

    /**
     * Records that the earlier settings of this instance have removed it, so its current list is not an outdated one.
     */
    public void hasLeft() {
        hasLeft = true;
    }

    /** Records whether all peers prove a configured credential. The list of this instance can then admit it. */
    public void hasCredential(boolean value) {
        hasCredential = value;
    }

    /** Sets the words for the file that makes this instance continue alone. */
    public void recoversWith(String file) {
        recoveryFile = file;
    }

    /** Returns the addresses at which the members of this instance's group have answered. */
    public Map<NodeId, String> memberAddresses() {
        return survivorsOf(own)
                .collect(Collectors.toMap(InstanceReport::id, InstanceReport::address, (one, copy) -> one));
    }

    private Stream<InstanceReport> survivorsOf(InstanceReport group) {
        return answers.values().stream()
                .filter(other -> !group.isOfOtherGroup(other) && group.members().isMember(other.id()));
    }

    /** Returns the members of a new group: all listed instances, or only this one after a recovery. */
    public Membership firstMembers() {
        SortedMap<NodeId, MemberInfo> voters = new TreeMap<>();
        long identity = own.term();
        for (String address : own.lineage().isEmpty() ? settings.named() : Set.of(own.address())) {
            InstanceReport member = requireNonNull(answers.get(address));
            voters.put(member.id(), MemberInfo.at(member.address()).withIncarnation(member.incarnation()));
            identity += member.incarnation();
        }
        identity = own.lineage().isEmpty()
                ? identity
                : Succession.after(own.lineage().identity(), identity);
        return new Membership(List.copyOf(voters.keySet()), List.of(), List.of(), new TreeMap<>(), voters, identity);
    }

    /**
     * Returns the next step.
     *
     * @param recovery the {@link InstanceReport#recoveryCode} that the operator has chosen, or ""
     */
    public Decision decide(String recovery) {
        if (!own.equals(answers.get(own.address())) || problems.containsKey(own.address())) {
            return waitFor("its own address, at which another instance answers. Correct the address, or stop that one");
        }
        List<InstanceReport> withData = withDataBestFirst();
        if (withData.isEmpty()) {
            return settings.leaves() ? new Decision(Action.NOTHING, "", own) : bootstrap();
        }
        InstanceReport best = withData.stream()
                .filter(other -> !own.isOfOtherGroup(other))
                .findFirst()
                .orElseThrow();
        for (InstanceReport other : withData) {
            if (other.serves() && best.isOfOtherGroup(other) && (own.lineage().isEmpty() || !best.serves())) {
                return waitFor("a choice between two groups: " + best.address() + " has " + best.describeGroup()
                        + ", and " + other.address() + " serves " + other.describeGroup()
                        + ". Stop the instances of the wrong group, move their data folders away, and start"
                        + " them again");
            }
        }
        if (best.leads() && own.recoveryCode().equals(recovery)) {
            // The code would still be valid in a later partition.
            return waitFor("a restart without the recovery code, because the group has its quorum");
        }
        return best.leads() ? follow(best) : withoutLeader(best, recovery);
    }

    /** Orders logs as an election does (§5.4.1). A commit index can lag, so it only replaces an unknown last term. */
    private List<InstanceReport> withDataBestFirst() {
        List<InstanceReport> all = new ArrayList<>(answers.values());
        all.removeIf(other -> other.lineage().isEmpty());
        boolean hasTerms = all.stream().allMatch(other -> other.lastTerm() > 0);
        all.sort(Comparator.comparing(InstanceReport::leads)
                .thenComparing(InstanceReport::serves)
                .thenComparingLong(hasTerms ? InstanceReport::lastTerm : InstanceReport::commitIndex)
                .thenComparingLong(InstanceReport::lastIndex)
                .reversed());
        return all;
    }

    private Decision bootstrap() {
        FoundingRule.obstacles(settings.named(), this::answerOf).forEach(problems::putIfAbsent);
        for (String address : settings.named()) {
            InstanceReport other = answers.get(address);
            if (other == null) {
                continue;
            }
            if (!other.settings().listed()) {
                problems.put(address, "it uses self and peer, not a list of members");
            } else if (!other.settings().named().equals(settings.named())) {
                problems.put(address, "it has the list " + other.settings().named());
            } else if (other.settings().initialState() != settings.initialState()) {
                problems.put(address, "it has another initial state; give all instances the same one, or none");
            } else if (other.hasRecoveryCode()) {
                problems.put(
                        address,
                        "it has a recovery code or files damaged-*, but no data; remove them to start an empty group");
            }
        }
        if (!problems.isEmpty()) {
            return waitFor("a group, or for all of " + settings.named() + " to report the same settings and no data"
                    + details());
        }
        // Older releases choose the first text. Each instance's own spelling gives all lists the same order.
        String first = Collections.min(settings.named().stream()
                .map(address -> requireNonNull(answers.get(address)).address())
                .toList());
        return new Decision(own.isAt(first) ? Action.BOOTSTRAP : Action.WAIT, first + " to bootstrap the group", own);
    }

    private FoundingRule.Answer answerOf(String address) {
        InstanceReport other = answers.get(address);
        if (other == null) {
            return FoundingRule.Answer.NONE;
        }
        return other.lineage().isEmpty() ? FoundingRule.Answer.EMPTY : FoundingRule.Answer.DATA;
    }

    private Decision withoutLeader(InstanceReport best, String recovery) {
        Membership members = best.members();
        if (best.serves() || hasQuorum(members, best)) {
            return hasMoved(own) ? waitForNewAddress(own) : waitFor("an answer of the leader" + details());
        } else if (!own.lineage().isEmpty() && own.recoveryCode().equals(recovery)) {
            return new Decision(Action.RECOVER, "its election as the only member", own);
        }
        answers.values().stream()
                .filter(other -> !members.isMember(other.id()))
                .forEach(other -> problems.put(other.address(), "it has no data of a member"));
        return new Decision(
                Action.WAIT_FOR_QUORUM,
                "a quorum of " + best.addresses(members::isVoter) + details()
                        + ". Only if their data is lost permanently, let " + best.address() + " continue alone, which"
                        + " can lose the latest commands. If its data survives a restart, give it the recovery code "
                        + best.recoveryCode()
                        + " (MemberList.recovering, or jangada-group.recover). Without a restart, create "
                        + (best.equals(own) ? recoveryFile : "the file that its log names"),
                best);
    }

    private Decision follow(InstanceReport leader) {
        if (hasMoved(own) || hasMoved(leader)) {
            return waitForNewAddress(hasMoved(own) ? own : leader);
        } else if (stepsFor(own, leader).isEmpty()) {
            return settings.leaves() ? new Decision(Action.NOTHING, "", own) : waitFor(nextStepOf(leader));
        } else if (!leader.settings().listed()) {
            return waitFor("the leader " + leader.address() + " to use a list of members, not self and peer");
        }
        String obstacle = settings.leaves() || leader.members().isMember(own.id())
                ? obstacleToRemove(leader)
                : obstacleToJoin(leader);
        return obstacle != null
                ? waitFor(obstacle)
                : new Decision(
                        Action.REQUEST_CHANGE,
                        "the leader " + leader.address() + " to change the members" + details(),
                        leader);
    }

    private String nextStepOf(InstanceReport leader) {
        if (own.leads()) {
            return "its first commit";
        }
        return needsPartner(own, leader)
                ? "a third instance of " + settings.named() + ", because two voters tolerate no loss" + details()
                : "the state and the vote from the leader " + leader.address();
    }

    private static boolean needsPartner(InstanceReport asker, InstanceReport leader) {
        return leader.members().voters().size() == 1 && asker.settings().named().size() > 2;
    }

    /** For an election timeout, the leader still counts a voter that has lost its data. */
    private @Nullable String obstacleToRemove(InstanceReport leader) {
        List<NodeId> remaining = new ArrayList<>(leader.members().voters());
        List<MembershipStep> steps = stepsFor(own, leader);
        boolean shrinks = remaining.removeIf(voter -> steps.contains(new MembershipStep.Remove(voter)));
        // New members wait for a moved voter, so that voter cannot wait for them.
        boolean moves = steps.stream().anyMatch(MembershipStep.Describe.class::isInstance);
        if (shrinks && !moves && remaining.size() < Math.min(3, settings.named().size())) {
            return "the new members of " + settings.named() + ", because the voters that remain after the removal, "
                    + leader.addresses(remaining::contains) + ", tolerate no loss. Start them" + details();
        }
        return !shrinks || hasQuorum(Membership.ofVoters(remaining), leader)
                ? null
                : "a quorum of the voters that remain after the removal, " + leader.addresses(remaining::contains)
                        + details();
    }

    private boolean hasQuorum(Membership voters, InstanceReport group) {
        return Quorum.isMajority(
                voters, node -> survivorsOf(group).anyMatch(other -> other.id().equals(node)));
    }

    private @Nullable String obstacleToJoin(InstanceReport leader) {
        if (own.lineage().isEmpty()
                && settings.initialState() != 0
                && survivorsOf(leader).noneMatch(other -> other.settings().initialState() == settings.initialState())) {
            return "a member with the same initial state, because the group of " + leader.address() + " would replace"
                    + " it. To join that group, remove initialState. To use the backup, stop all instances and move"
                    + " their data folders away";
        }
        List<NodeId> previous = leader.membersAt(own.address());
        for (InstanceReport other : answers.values()) {
            if (other.settings().removed().contains(own.address())) {
                return "a change of the settings of " + other.address() + ", which remove this address";
            } else if (previous.contains(other.id())) {
                return "the member that had this address to change it to " + other.address();
            }
        }
        SortedSet<String> voters = leader.addresses(leader.members()::isVoter);
        voters.removeAll(settings.removed());
        // A stranger with one wrong address does not list the other voters. A removed member has its old list.
        boolean extendsList = hasCredential
                && (own.lineage().isEmpty() || hasLeft)
                && settings.named().containsAll(voters);
        if (!previous.isEmpty()) {
            return null;
        } else if (!extendsList && !admits(leader, own)) {
            return "the leader " + leader.address() + " to list this address. Its list is "
                    + leader.settings().named()
                    + (hasCredential && !own.lineage().isEmpty()
                            ? ". To join at once, erase the data folder of this removed member"
                            : ". If this instance belongs to that group, deploy the longer list to its members");
        }
        // The settings of an unreachable voter may have removed this address.
        voters.removeAll(answers.keySet());
        return voters.isEmpty()
                ? null
                : "the voters " + voters + details()
                        + ". If they are lost, remove them (MemberList.removing, or jangada-group.remove)";
    }

    /** Returns whether a leader knows the address of an instance from its list or its membership. */
    public static boolean admits(InstanceReport leader, InstanceReport asker) {
        return leader.settings().named().contains(asker.address())
                || !leader.membersAt(asker.address()).isEmpty();
    }

    public static List<MembershipStep> stepsFor(InstanceReport asker, InstanceReport leader) {
        return stepsFor(asker, leader, node -> true);
    }

    /** Returns the steps that give an instance the role of its settings. They avoid a group of two voters. */
    public static List<MembershipStep> stepsFor(InstanceReport asker, InstanceReport leader, Predicate<NodeId> isLive) {
        Membership members = leader.members();
        NodeId id = asker.id();
        MemberInfo info = new MemberInfo(asker.address(), members.infoOf(id).priority(), asker.incarnation());
        List<NodeId> leaving = new ArrayList<>(leader.membersAt(asker.address()));
        List<MembershipStep> steps = new ArrayList<>();
        if (!asker.settings().leaves() && members.isVoter(id)) {
            boolean moves = asker.settings().moved() && !leaving.contains(id);
            leaving.clear();
            asker.settings().removed().forEach(address -> leaving.addAll(leader.membersAt(address)));
            leaving.remove(id);
            if (moves) {
                steps.add(new MembershipStep.Describe(id, info));
            }
        } else if (!asker.settings().leaves()) {
            NodeId voter = leaving.stream().filter(members::isVoter).findFirst().orElse(NodeId.NONE);
            leaving.removeAll(List.of(id, voter));
            if (voter.isNone() && needsPartner(asker, leader) && !members.isMember(id)) {
                steps.add(new MembershipStep.AddLearner(id, info));
            } else if (voter.isNone() && needsPartner(asker, leader)) {
                members.learners().stream()
                        .filter(isLive.and(node -> !node.equals(id) && !leaving.contains(node)))
                        .filter(node -> asker.settings()
                                .named()
                                .contains(members.infoOf(node).address()))
                        .findFirst()
                        .ifPresent(node -> Collections.addAll(
                                steps, new MembershipStep.Promote(id), new MembershipStep.Promote(node)));
            } else if (!members.promotions().containsKey(id)) {
                NodeId replaced = voter.isNone() ? removedVoter(asker, leader, isLive) : voter;
                steps.add(
                        replaced.isNone()
                                ? new MembershipStep.AddVoter(id, info)
                                : new MembershipStep.Replace(id, info, replaced));
            }
        } else if (members.voters().size() == 3
                && members.isVoter(id)
                && asker.settings().named().size() == 1) {
            leaving.clear();
            asker.settings().removed().forEach(address -> leaving.addAll(leader.membersAt(address)));
        }
        leaving.forEach(node -> steps.add(new MembershipStep.Remove(node)));
        return steps;
    }

    /**
     * Returns the voter whose place a new address takes, or {@link NodeId#NONE}. A rollout continues as soon as the new
     * voter is ready, so a lost one must be removed by then. A group below three voters grows first.
     */
    private static NodeId removedVoter(InstanceReport asker, InstanceReport leader, Predicate<NodeId> isLive) {
        List<NodeId> voters = leader.members().voters();
        return asker.settings().removed().stream()
                .flatMap(address -> leader.membersAt(address).stream())
                .filter(node -> voters.size() >= 3 && voters.contains(node))
                .min(Comparator.comparing(isLive::test))
                .orElse(NodeId.NONE);
    }

    private boolean hasMoved(InstanceReport group) {
        return !settings.moved()
                && group.members().isMember(own.id())
                && !group.membersAt(own.address()).contains(own.id());
    }

    private Decision waitForNewAddress(InstanceReport group) {
        return new Decision(Action.WAIT_SILENTLY, confirmationOfMove(own, group), own);
    }

    public static String confirmationOfMove(InstanceReport own, InstanceReport group) {
        return "a confirmation of its new address: its data folder belongs to "
                + group.members().infoOf(own.id()).address()
                + ". If the member has moved, restart it with membersMoved(true), or jangada-group.moved=true";
    }

    private String details() {
        return problems.isEmpty()
                ? ""
                : problems.entrySet().stream()
                        .map(problem -> problem.getKey() + ": " + problem.getValue())
                        .collect(Collectors.joining("; ", " (", ")"));
    }

    private Decision waitFor(String what) {
        return new Decision(Action.WAIT, what, own);
    }
}
