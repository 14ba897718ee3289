package io.jangada;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.testkit.disk.SimDisk;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Checks who founds a group and whom a leader admits, from the status of the nodes and their messages. */
final class FoundingChecks {
    private final OperatedWorld world;
    private final IdentityHashMap<SimDisk, Folder> folders = new IdentityHashMap<>();
    private final Map<OperatedMachine, RaftStatus> previous = new HashMap<>();

    private static final class Folder {
        /** The addresses at which this folder's node could have reached an empty node. */
        final Set<String> empty = new TreeSet<>();

        boolean hasGroup;
    }

    FoundingChecks(OperatedWorld world) {
        this.world = world;
    }

    /** Call this after each event. */
    void observe() {
        for (OperatedMachine machine : world.machines) {
            RaftStatus status = machine.node == null ? null : machine.status().raft();
            if (status == null) {
                previous.remove(machine);
                continue;
            }
            Folder folder = folderOf(machine);
            folder.hasGroup |= !status.leader().isNone();
            if (!folder.hasGroup) {
                for (String address : machine.named) {
                    look(machine, address, folder);
                }
                status.currentMembership().info().values().forEach(info -> look(machine, info.address(), folder));
            }
            RaftStatus before = previous.put(machine, status);
            if (machine.listed && before != null && before.leads() && status.leads()) {
                checkAdmissions(machine, before.currentMembership(), status.currentMembership());
            }
        }
    }

    private Folder folderOf(OperatedMachine machine) {
        return folders.computeIfAbsent(machine.disk, disk -> {
            Folder folder = new Folder();
            folder.hasGroup = machine.hasEntries();
            return folder;
        });
    }

    private void look(OperatedMachine machine, String address, Folder folder) {
        DialingTransport other = world.reach(machine, address);
        if (other != null && isNoFurther(other.machine, machine)) {
            folder.empty.add(address);
        }
    }

    /** An initial state counts as data only for a node that has none. */
    private static boolean isNoFurther(OperatedMachine other, OperatedMachine machine) {
        return other.node != null
                && !other.hasEntries()
                && (other.status().raft().lastIndex() == 0
                        || machine.status().raft().lastIndex() > 0);
    }

    /** Lets a node count an address as empty, as release 0.7.0 does after a timeout. */
    void assumeEmpty(OperatedMachine machine, String address) {
        folderOf(machine).empty.add(address);
    }

    /** Returns the first members that a node has never seen without data. */
    Set<String> missing(OperatedMachine machine) {
        Set<String> missing = new TreeSet<>();
        machine.members().info().values().forEach(info -> missing.add(info.address()));
        missing.remove(machine.address());
        missing.removeAll(folderOf(machine).empty);
        return missing;
    }

    /** A node without a group may stand, or support an empty candidate, only after it has seen all first members. */
    void sent(OperatedMachine from, OperatedMachine to, Message message) {
        boolean stands = message instanceof PreVoteRequest || message instanceof VoteRequest;
        boolean supports = (message instanceof PreVoteResponse preVote && preVote.granted())
                || (message instanceof VoteResponse vote && vote.granted());
        if ((stands || supports) && world.machines.contains(from) && !folderOf(from).hasGroup) {
            observe();
            boolean founds = stands || (!from.listed && isNoFurther(to, from));
            world.report(
                    !founds || missing(from).isEmpty(),
                    "AllFoundersEmpty",
                    from + " helps to found a group without an empty node at " + missing(from));
        }
    }

    private void checkAdmissions(OperatedMachine leader, Membership before, Membership now) {
        if (!leader.hasCredential && !now.equals(before)) {
            now.info()
                    .forEach((node, info) -> world.report(
                            before.isMember(node)
                                    || leader.named.contains(info.address())
                                    || before.info().values().stream()
                                            .map(MemberInfo::address)
                                            .anyMatch(info.address()::equals),
                            "NoStranger",
                            leader + " admits " + info.address() + ", which it does not list"));
        }
    }
}
