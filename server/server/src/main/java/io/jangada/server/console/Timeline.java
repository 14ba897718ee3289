package io.jangada.server.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.jangada.api.NodeStatus;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.kv.model.Alarm;
import io.jangada.server.cluster.Member;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The latest elections, membership changes and alarms that this member has seen since its start. Thread-safe. */
final class Timeline {
    static final int MAX_EVENTS = 200;

    private final Deque<Event> events = new ArrayDeque<>();
    private @Nullable Membership membership;
    private Set<String> alarms = Set.of();
    private NodeId leader = NodeId.NONE;
    private long term;

    private record Event(long millis, String kind, String text) {}

    /** Processes the next status of the node. */
    synchronized void changed(NodeStatus status) {
        Membership now = status.raft().currentMembership();
        if (membership != null) {
            compare(membership, now);
        }
        membership = now;
        NodeId next = status.raft().leader();
        if (next.isNone() && !leader.isNone()) {
            add("election", "The leadership of " + nameOf(leader, now) + " in term " + term + " ends");
        } else if (!next.isNone() && (!next.equals(leader) || status.raft().term() != term)) {
            term = status.raft().term();
            add("leader", nameOf(next, now) + " is the leader of term " + term);
        }
        leader = next;
    }

    private void compare(Membership before, Membership now) {
        for (NodeId id : now.members()) {
            String role = now.voters().contains(id) ? "a voter" : "a learner";
            if (!before.members().contains(id)) {
                add("membership", nameOf(id, now) + " is added as " + role);
            } else if (before.voters().contains(id) != now.voters().contains(id)) {
                add("membership", nameOf(id, now) + (now.voters().contains(id) ? " gets a vote" : " loses its vote"));
            }
        }
        for (NodeId id : before.members()) {
            if (!now.members().contains(id)) {
                add("membership", nameOf(id, before) + " is removed");
            }
        }
    }

    /** Processes the alarms that are in force. */
    synchronized void alarms(List<Alarm> inForce, Membership members) {
        Set<String> now = new HashSet<>();
        for (Alarm alarm : inForce) {
            String member = alarm.member() == 0 ? "the cluster" : nameOf(new NodeId(alarm.member()), members);
            String name = "Alarm " + alarm.type() + " of " + member;
            if (now.add(name) && !alarms.contains(name)) {
                add("alarm", name + " is raised" + (alarm.detail().isEmpty() ? "" : ": " + alarm.detail()));
            }
        }
        for (String name : alarms) {
            if (!now.contains(name)) {
                add("cleared", name + " is cleared");
            }
        }
        alarms = now;
    }

    private static String nameOf(NodeId id, Membership members) {
        String name = members.members().contains(id) ? Member.of(id, members).name() : "";
        return name.isEmpty() ? "member " + Long.toHexString(id.value()) : name;
    }

    private void add(String kind, String text) {
        if (events.size() == MAX_EVENTS) {
            events.removeFirst();
        }
        events.addLast(new Event(System.currentTimeMillis(), kind, text));
    }

    /** Returns the events, the oldest first. */
    synchronized JsonArray json() {
        JsonArray all = new JsonArray();
        for (Event event : events) {
            JsonObject one = new JsonObject();
            one.addProperty("time", event.millis());
            one.addProperty("kind", event.kind());
            one.addProperty("text", event.text());
            all.add(one);
        }
        return all;
    }
}
