package io.jangada.admin;

import io.jangada.RaftHost;
import io.jangada.admin.AdminWire.Action;
import io.jangada.admin.AdminWire.Guard;
import io.jangada.admin.AdminWire.Request;
import io.jangada.api.GroupId;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;

/**
 * The group ids that callers have reserved at one host. Thread-safe.
 *
 * <p>A reservation blocks nothing. It ends with the next reservation, and with the next call that starts or deletes the
 * replica. A call that requires an ended reservation fails. So it is always safe to lose one, and they need neither a
 * clock nor a disk.
 */
final class Reservations {
    private static final int MAX_TICKETS = 1_000;
    /** All servers of a host share its reservations. */
    private static final Map<RaftHost, Reservations> OF_HOSTS = Collections.synchronizedMap(new WeakHashMap<>());

    private final Map<GroupId, Long> tickets = new LinkedHashMap<>();
    private final Set<GroupId> changing = new HashSet<>();

    static Reservations of(RaftHost host) {
        return OF_HOSTS.computeIfAbsent(host, key -> new Reservations());
    }

    /** Returns a random number other than 0, for one attempt of a caller. */
    static long newTicket() {
        return UUID.randomUUID().getLeastSignificantBits();
    }

    /** Checks, takes or ends the reservation for a call. Unless this fails, {@link #end} must follow. */
    synchronized void begin(Request request) {
        GroupId group = request.group();
        Guard guard = request.guardOrNone();
        boolean replaces = changesReplica(request) || guard.reserve() != 0;
        if ((replaces && changing.contains(group))
                || (guard.ifReserved() != 0 && guard.ifReserved() != tickets.getOrDefault(group, 0L))) {
            throw new AdminException(
                    "Another command is changing group " + group + ", or this host has restarted. List the groups,"
                            + " and then repeat this command",
                    true);
        }
        if (replaces) {
            tickets.remove(group);
        }
        if (changesReplica(request)) {
            changing.add(group);
        } else if (replaces) {
            tickets.put(group, guard.reserve());
            if (tickets.size() > MAX_TICKETS) {
                tickets.remove(tickets.keySet().iterator().next());
            }
        }
    }

    synchronized void end(Request request) {
        if (changesReplica(request)) {
            changing.remove(request.group());
        }
    }

    private static boolean changesReplica(Request request) {
        return request.action() == Action.CREATE
                || request.action() == Action.JOIN
                || request.action() == Action.DELETE;
    }
}
