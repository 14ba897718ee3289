package io.jangada.server.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.jangada.api.NodeStatus;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.kv.model.Alarm;
import io.jangada.server.cluster.Member;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The latest elections, membership changes and alarms that this member has seen since its start. The page merges the
 * events of several members. Thread-safe.
 */
final class Timeline {
    static final int MAX_EVENTS = 200;

    private final Deque<Event> events = new ArrayDeque<>();
    private @Nullable MembershipAt membership;

    /** The names of the alarms in force; null before the first check. */
    private @Nullable Set<String> alarms;

    private NodeId leader = NodeId.NONE;

    /** The term of the last leader; 0 before the first one. */
    private long term;

    /**
     * An event.
     *
     * @param subject is equal on all members: the term of a leader, the entry of a change, or the name of an alarm
     * @param late whether this member found the result at its start, so that the event can be much older
     */
    private record Event(long millis, String kind, String subject, String text, boolean late) {}

    /**
     * Processes the next status of the node.
     *
     * @param replays whether the node replays its log, whose membership changes are not current events
     */
    synchronized void changed(NodeStatus status, boolean replays) {
        MembershipAt now = status.raft().membership();
        if (membership != null && !replays) {
            compare(membership.membership(), now.membership(), now.index());
        }
        membership = now;
        NodeId next = status.raft().leader();
        String last = Long.toString(term);
        if (next.isNone() && !leader.isNone()) {
            String text = "The leadership of " + nameOf(leader, now.membership()) + " in term " + term + " ends";
            add("election", last, text, false);
        } else if (!next.isNone() && status.raft().term() == term) {
            // Only this member had lost the leader.
            events.removeIf(
                    event -> event.kind().equals("election") && event.subject().equals(last));
        } else if (!next.isNone()) {
            boolean late = term == 0 && !status.raft().leads();
            term = status.raft().term();
            add("leader", Long.toString(term), nameOf(next, now.membership()) + " is the leader of term " + term, late);
        }
        leader = next;
    }

    private void compare(Membership before, Membership now, long index) {
        for (NodeId id : now.members()) {
            boolean votes = now.voters().contains(id);
            if (!before.members().contains(id)) {
                addChange(index, id, now, votes ? " is added as a voter" : " is added as a learner");
            } else if (before.voters().contains(id) != votes) {
                addChange(index, id, now, votes ? " gets a vote" : " loses its vote");
            }
        }
        for (NodeId id : before.members()) {
            if (!now.members().contains(id)) {
                addChange(index, id, before, " is removed");
            }
        }
    }

    private void addChange(long index, NodeId id, Membership members, String change) {
        add("membership", index + " " + id.value(), nameOf(id, members) + change, false);
    }

    /** Processes the alarms that are in force. */
    synchronized void alarms(List<Alarm> inForce, Membership members) {
        Set<String> before = alarms == null ? Set.of() : alarms;
        Set<String> now = new HashSet<>();
        for (Alarm alarm : inForce) {
            String member = alarm.member() == 0 ? "the cluster" : nameOf(new NodeId(alarm.member()), members);
            String name = "Alarm " + alarm.type() + " of " + member;
            if (now.add(name) && !before.contains(name)) {
                String detail = alarm.detail().isEmpty() ? "" : ": " + alarm.detail();
                add("alarm", name, name + " is raised" + detail, alarms == null);
            }
        }
        for (String name : before) {
            if (!now.contains(name)) {
                add("cleared", name, name + " is cleared", false);
            }
        }
        alarms = now;
    }

    private static String nameOf(NodeId id, Membership members) {
        String name = members.members().contains(id) ? Member.of(id, members).name() : "";
        return name.isEmpty() ? "member " + Long.toHexString(id.value()) : name;
    }

    private void add(String kind, String subject, String text, boolean late) {
        if (events.size() == MAX_EVENTS) {
            events.removeFirst();
        }
        events.addLast(new Event(System.currentTimeMillis(), kind, subject, text, late));
    }

    /** Returns the events, the oldest first. */
    synchronized JsonArray json() {
        JsonArray all = new JsonArray();
        for (Event event : events) {
            JsonObject one = new JsonObject();
            one.addProperty("time", event.millis());
            one.addProperty("kind", event.kind());
            one.addProperty("subject", event.subject());
            one.addProperty("text", event.text());
            one.addProperty("late", event.late());
            all.add(one);
        }
        return all;
    }
}
