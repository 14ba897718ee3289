package io.jangada.testkit.sim;

import io.jangada.Jangada;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.model.Membership;
import io.jangada.testkit.check.SafetyViolation;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The node of a further group on one host. Starts, closes and removes it, and checks that the host reports the effects
 * of these calls, also after a restart ({@code HostCatalog}).
 */
final class GroupOnHost {
    /** The state that the node is to reach as soon as its host runs. */
    enum Goal {
        RUNNING,
        CLOSED,
        REMOVED
    }

    /** The state of the group in the catalog of the host. */
    private enum Listing {
        ABSENT,
        /** A power failure has interrupted a call. */
        UNKNOWN,
        LISTED
    }

    private final SimWorld world;
    private final GroupId group;
    private final SimHost host;
    private final Membership initial;
    private final Supplier<StateMachine<Long>> stateMachines;
    private Goal goal = Goal.CLOSED;
    private Listing listing = Listing.ABSENT;
    private boolean wasListed;
    /** The run of the host on which the node was started; null if the node was closed. */
    private @Nullable RecordedHost startedOn;

    /** @param initial the initial membership, or none if the node joins the group */
    GroupOnHost(
            SimWorld world,
            GroupId group,
            SimHost host,
            Membership initial,
            Supplier<StateMachine<Long>> stateMachines) {
        this.world = world;
        this.group = group;
        this.host = host;
        this.initial = initial;
        this.stateMachines = stateMachines;
    }

    SimHost host() {
        return host;
    }

    /** Returns null if the node does not run, or its host is paused. */
    @Nullable
    RaftNode<?> node() {
        RecordedHost running = host.running();
        return running == null ? null : running.node(group).orElse(null);
    }

    /** Sets the goal, unless the node is to be removed. */
    void setGoal(Goal next) {
        goal = goal == Goal.REMOVED ? goal : next;
    }

    /** Makes the calls that reach the goal, if the host runs. */
    void update() {
        try {
            updateOrFail();
        } catch (IOException | RuntimeException e) {
            fail("Recovery", "cannot become " + goal + ": " + e);
        }
    }

    /** Makes the same calls while the power fails. */
    void updateInPowerFailure(long diskOperations) {
        host.disks().failAfter(diskOperations);
        try {
            updateOrFail();
        } catch (IOException e) {
            world.stats().deed(Deed.HOST_CALL_INTERRUPTED);
            trace("call interrupted");
        }
    }

    private void updateOrFail() throws IOException {
        RecordedHost running = host.running();
        if (running == null || host.isWiped()) {
            return;
        }
        boolean listed = checkReports(running);
        if (goal == Goal.RUNNING && startedOn != running) {
            trace("starts");
            listing = listed ? Listing.LISTED : Listing.UNKNOWN;
            RaftNode<Long> unused = start(running);
            listing = Listing.LISTED;
            startedOn = running;
        } else if (goal == Goal.CLOSED && startedOn == running) {
            trace("closes");
            running.node(group).orElseThrow().close();
            startedOn = null;
        } else if (goal == Goal.REMOVED && listed) {
            trace("is removed");
            listing = Listing.UNKNOWN;
            require(running.remove(group), "has data, but remove returns false");
            listing = Listing.ABSENT;
            startedOn = null;
            world.stats().deed(Deed.FURTHER_GROUP_REMOVED);
        }
        if (!checkReports(running) && wasListed) {
            checkRemoved(running);
        }
    }

    private RaftNode<Long> start(RecordedHost running) throws IOException {
        Jangada<Long> builder = running.group(group, stateMachines.get());
        // As documented, a group that the host lists restarts without settings for its members.
        return running.groups().contains(group)
                ? builder.start()
                : builder.membership(initial).start();
    }

    /** Returns whether the host lists the group. */
    private boolean checkReports(RecordedHost running) {
        boolean listed = running.groups().contains(group);
        require(listing != (listed ? Listing.ABSENT : Listing.LISTED), "must be " + listing + " in groups()");
        require(running.node(group).isPresent() == (startedOn == running), "has the wrong result of node()");
        listing = listed ? Listing.LISTED : Listing.ABSENT;
        wasListed |= listed;
        return listed;
    }

    private void checkRemoved(RecordedHost running) throws IOException {
        require(!host.disks().has(group), "was removed, but has a folder");
        require(!running.remove(group), "was removed twice");
        if (initial.isNone()) {
            return;
        }
        try {
            start(running).close();
            fail("HostCatalog", "was removed, but starts again");
        } catch (IllegalStateException expected) {
            // Without its votes and entries, the node may only join.
        }
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            fail("HostCatalog", problem);
        }
    }

    private void fail(String promise, String problem) {
        world.checks().report(new SafetyViolation(promise, "group " + group + " on host " + host.id() + " " + problem));
    }

    private void trace(String event) {
        world.trace().on(host.id(), group.value(), () -> "g" + group + " " + event);
    }
}
