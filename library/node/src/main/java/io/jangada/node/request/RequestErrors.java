package io.jangada.node.request;

import io.jangada.api.StorageSpace;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.api.internal.GroupErrors;
import io.jangada.api.internal.GroupScope;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates the exceptions with which several kinds of requests fail. */
public final class RequestErrors {

    private RequestErrors() {}

    /** Returns the exception for a request that a leader, or this node, rejected. It had no effect. */
    static RaftException of(Effects.Refused refused) {
        return switch (refused.reason()) {
            case NOT_LEADER, NOT_NOW -> new NotLeaderException(refused.leader());
            case OVERLOADED ->
                new OverloadedException(
                        "the leader restores a backup, or has as much unfinished work as its limits allow; retry after"
                                + " a pause");
            case NO_SPACE ->
                new OverloadedException(
                        OverloadedException.Limit.SPACE,
                        "the disk of node " + refused.leader()
                                + ", or of a follower that it needs for a quorum,"
                                + " is nearly full, so the node accepts only commands that free space. Delete data, or"
                                + " free space on that disk; the log and the status of its node show how much is"
                                + " missing");
            case TOO_LARGE ->
                new CommandTooLargeException(
                        "the command is larger than maxCommandBytes; split it, or raise the limit on every node");
        };
    }

    /** Returns the exception for a request that no leader accepted in time. */
    static NotLeaderException noLeader(RaftStatus status) {
        String why = whyNoLeader(status);
        return why == null ? new NotLeaderException(status.leader()) : new NotLeaderException(why);
    }

    /** Returns why no leader contacts this node, or null if its membership is not the reason. */
    static @Nullable String whyNoLeader(RaftStatus status) {
        Membership known = status.currentMembership();
        if (status.leader().isNone() && !known.isNone() && !known.isMember(status.self())) {
            return "node " + status.self() + " knows no leader, and is not among the last members that it knows, "
                    + otherMembers(status) + ". Use one of them, or wait until a leader has updated this node";
        }
        return status.leader().isNone() && known.isNone()
                ? "node " + status.self()
                        + " belongs to no group yet. With members(), its log and status().waitingFor() have the"
                        + " reason. With join(), add it to the group"
                : null;
    }

    public static String removed(RaftStatus status) {
        return "node " + status.self() + " was removed from its group. The last members that it knows are "
                + otherMembers(status)
                + ". Use one of them. " + afterRemoval();
    }

    /** Returns what to do with the removed node of the calling thread. */
    public static String afterRemoval() {
        return GroupScope.isOnHost()
                ? "Call RaftHost.remove for this group to delete the replica. To add it again, start it with join()"
                : "Stop this node; to add the machine again, delete its data folder and give it a new node id."
                        + " With a list of members, list its address and restart it instead";
    }

    public static String rejected(NodeId self, NodeId peer) {
        String advice = GroupScope.isOnHost()
                ? "To add this host to that group, " + GroupErrors.NEW_REPLICA + ". Only if the host has lost the data"
                        + " of all its groups, replace it in each group by a host with another id. If node " + peer
                        + " belongs to an unrelated group, correct its address or the id of the group"
                : "If the data of node " + self + " was lost, remove it from that group, and add a node with a new id,"
                        + " an empty folder and join(). If node " + peer
                        + " belongs to an unrelated group, correct its address or its data folder";
        return "node " + self + " does not found a group: its data is empty, but node " + peer
                + " belongs to an existing group that does not have it as a member with this data. " + advice;
    }

    public static NotLeaderException witness(RaftStatus status) {
        return new NotLeaderException("node " + status.self() + " is a witness and has no state. Use a full member");
    }

    public static List<NodeId> otherMembers(RaftStatus status) {
        return status.currentMembership().members().stream()
                .filter(node -> !node.equals(status.self()))
                .toList();
    }

    public static CommandTooLargeException tooLarge(byte[] command, int maxBytes) {
        return new CommandTooLargeException("the command has " + command.length + " bytes, and maxCommandBytes is "
                + maxBytes + "; split the command, or raise the limit on every node");
    }

    public static OverloadedException overloaded() {
        return new OverloadedException("the node has as much unfinished work as its limits allow; retry after a pause");
    }

    public static OverloadedException noMemory() {
        return new OverloadedException(
                "the group has its share of the memory of this host; retry after a pause, or raise"
                        + " HostBuilder.memoryLimit");
    }

    public static OverloadedException noSpace(StorageSpace space) {
        return new OverloadedException(
                OverloadedException.Limit.SPACE, "the command is rejected: " + space.explained());
    }

    /** Returns the exception for a request that is overdue because user code blocks the applier. */
    public static RaftException blocked(Request request, String call) {
        return notApplied(
                request,
                call + " has blocked the thread that applies commands past the deadline of this request. The log of"
                        + " this node shows its stack; change that code so that it does not wait");
    }

    /** Returns the exception for a request that is overdue because the state machine is slower than the group. */
    public static RaftException behind(Request request) {
        return notApplied(
                request,
                "commands arrive faster than the state machine of this node applies them. Send fewer commands, or make"
                        + " the state machine faster");
    }

    public static RaftException notApplied(Request request, String why) {
        return request instanceof Request.Read<?> && !(request instanceof Request.AppliedChange)
                ? new ReadTimeoutException(why)
                : new OutcomeUnknownException("the request was committed, but this node has not applied it: " + why);
    }

    /** Fails a request that waits for the applier of a closed node. */
    public static void failClosed(Request request) {
        request.fail(request instanceof Request.Read<?> ? closed() : committedNotApplied());
    }

    /** Returns the exception for a committed command whose result this node will never know. */
    public static OutcomeUnknownException committedNotApplied() {
        return new OutcomeUnknownException(
                "the command was committed, but this node stopped before it applied the command");
    }

    public static NodeClosedException closed() {
        return new NodeClosedException("the node has been closed");
    }

    /** Returns whether this node is outside its group, so that no leader will report the outcome of its requests. */
    static boolean hasLeft(RaftStatus status) {
        return status.leader().isNone() && !status.currentMembership().isMember(status.self());
    }
}
