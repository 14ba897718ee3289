package io.jangada.remote;

import io.jangada.api.GroupId;
import io.jangada.api.ReadLevel;
import io.jangada.api.internal.FirstIdentity;
import io.jangada.api.internal.SafeText;
import io.jangada.core.model.NodeId;
import io.jangada.remote.wire.FailureKind;
import io.jangada.remote.wire.FrameBody;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the servers and the leader of one group, and chooses the server for each attempt. Runs on the thread of the
 * client.
 */
final class Router {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteClient.class);

    /** Other servers are preferred for this many attempt timeouts after a failed request. */
    private static final int AVOIDED_ATTEMPTS = 4;

    final GroupId group;
    private final ClientContext client;
    private final ServerLinks links;

    /** The connected servers that run the group, in the order of their links. */
    private final List<Route> routes = new ArrayList<>();

    private Set<String> advertised = Set.of();

    /** The view with the highest term among those that name a leader. */
    private volatile FrameBody.View newest = FrameBody.View.EMPTY;

    /** The identity that most servers report. Servers with another one get no requests. */
    private long identity;

    /** The number of searches since the view of the group has changed. */
    private int searches;

    private long nextSearchNanos;

    /** The state of the group on one server. A failure of this group does not change the routes of other groups. */
    private static final class Route {
        final ServerLink link;
        NodeId node = NodeId.NONE;
        FrameBody.View view = FrameBody.View.EMPTY;
        long avoidedUntilNanos;
        int openRequests;
        boolean reportedAsForeign;

        Route(ServerLink link) {
            this.link = link;
        }
    }

    Router(ClientContext client, ServerLinks links, GroupId group) {
        this.client = client;
        this.links = links;
        this.group = group;
    }

    void start() {
        links.add(this);
        search(System.nanoTime());
    }

    /** Returns the probable leader. Thread-safe. */
    NodeId leader() {
        return newest.leader();
    }

    /** Sends a request once, and passes exactly one reply or failure to the consumer within the timeout. */
    void request(FrameBody message, long timeoutNanos, Consumer<FrameBody> reply) {
        boolean anyMember = message instanceof FrameBody.Query query
                && (query.level() instanceof ReadLevel.Local || query.level() instanceof ReadLevel.BoundedStale);
        long now = System.nanoTime();
        Route best = null;
        long bestRank = Long.MAX_VALUE;
        for (Route each : routes) {
            long rank = Math.max(0, each.avoidedUntilNanos - now) + (anyMember ? 0 : distanceToLeader(each));
            if (rank < bestRank && isOfGroup(each)) {
                best = each;
                bestRank = rank;
            }
        }
        if (searches == 0 || (bestRank > 0 && now - nextSearchNanos >= 0)) {
            search(now);
        }
        if (best == null) {
            reply.accept(new FrameBody.Failure(FailureKind.UNAVAILABLE, notFound()));
        } else {
            send(best, message, now, timeoutNanos, reply);
        }
    }

    private String notFound() {
        return links.notFound(group)
                + routes.stream()
                        .filter(each -> links.isSurveyed() && !isOfGroup(each))
                        .map(each -> ". " + foreign(each))
                        .collect(Collectors.joining());
    }

    private String foreign(Route route) {
        return "The server " + SafeText.escape(route.link.address) + " belongs to another group than other servers of"
                + " this client" + (client.forHosts() ? " for the id " + group : "")
                + ", so it gets no requests. If that lasts, correct the addresses of the client, and restart it";
    }

    /** Asks the other hosts whether they run the group, because it may have started or moved there. */
    private void search(long now) {
        searches = Math.min(searches + 1, Long.SIZE);
        nextSearchNanos = now + client.backoffNanos(searches);
        for (ServerLink link : links.all()) {
            if (routeOver(link) == null) {
                link.watch(group);
            }
        }
    }

    private void send(Route route, FrameBody message, long sentNanos, long timeoutNanos, Consumer<FrameBody> consumer) {
        route.openRequests++;
        route.link.request(group, message, timeoutNanos, reply -> {
            route.openRequests--;
            if (reply instanceof FrameBody.Failure failure) {
                if (!failure.kind().isFinal() && failure.kind() != FailureKind.OUT_OF_ORDER) {
                    long attemptNanos = client.options().attemptTimeout().toNanos();
                    route.avoidedUntilNanos = System.nanoTime() + AVOIDED_ATTEMPTS * attemptNanos;
                }
                consumer.accept(new FrameBody.Failure(failure.kind(), route.link.address + ": " + failure.reason()));
            } else {
                route.avoidedUntilNanos = sentNanos;
                consumer.accept(reply);
            }
        });
    }

    /** Returns 0 for the leader, 1 for a member that can forward to it, and 2 for others. */
    private int distanceToLeader(Route route) {
        if (route.view.leader().isNone() || route.view.term() < newest.term()) {
            return 2;
        }
        return route.node.equals(newest.leader()) ? 0 : 1;
    }

    private @Nullable Route routeOver(ServerLink link) {
        for (Route each : routes) {
            if (each.link == link) {
                return each;
            }
        }
        return null;
    }

    void viewArrived(ServerLink link, NodeId node, FrameBody.View view) {
        Route route = routeOver(link);
        if (route == null) {
            route = new Route(link);
            routes.add(route);
            routes.sort(Comparator.comparingLong(each -> each.link.order));
        }
        route.node = node;
        route.view = view;
        route.avoidedUntilNanos = System.nanoTime();
        changed();
    }

    /** Removes a server that is disconnected, or that has stopped the group. */
    void lost(ServerLink link) {
        if (routes.removeIf(each -> each.link == link)) {
            changed();
        }
    }

    void changed() {
        if (!links.isSurveyed()) {
            return;
        }
        chooseIdentity();
        for (Route each : routes) {
            if (isForeign(each) && !each.reportedAsForeign) {
                LOG.warn(foreign(each));
            }
            each.reportedAsForeign = isForeign(each);
        }
        FrameBody.View previous = newest;
        newest = routes.stream()
                .filter(this::isOfGroup)
                .map(each -> each.view)
                .filter(view -> !view.leader().isNone())
                .max(Comparator.comparingLong(FrameBody.View::term))
                .orElse(FrameBody.View.EMPTY);
        if (!newest.equals(previous)) {
            searches = 0;
        }
        // Only a member that knows the leader and advertises addresses shows that others are obsolete.
        advertise(Stream.concat(
                        routes.stream().filter(this::isOfGroup).flatMap(each -> each.view.addresses().stream()),
                        newest.addresses().isEmpty() ? advertised.stream() : Stream.empty())
                .distinct()
                .limit(FrameBody.View.MAX_ADDRESSES)
                .collect(Collectors.toCollection(LinkedHashSet::new)));
        for (Route each : List.copyOf(routes)) {
            // The previous leader may hang. Its requests would otherwise wait for their timeout.
            if (newest.term() > previous.term() && each.view.term() < newest.term() && each.openRequests > 0) {
                each.link.abandonRequests(group, "No reply before node " + newest.leader() + " became the leader");
            }
        }
    }

    /** Follows the group that has more servers than each other one, such as a restored group at the same addresses. */
    private void chooseIdentity() {
        Stream<Long> all = client.forHosts() ? routes.stream().map(each -> each.view.identity()) : links.identities();
        List<Long> reported = all.filter(each -> each != 0).toList();
        Set<Long> candidates = Set.copyOf(reported);
        for (long each : candidates) {
            long servers = serversOf(each, reported);
            if (candidates.stream().allMatch(other -> other == each || serversOf(other, reported) < servers)) {
                identity = each;
            }
        }
    }

    /** Includes the servers of the group from before a recovery. */
    private static long serversOf(long candidate, List<Long> reported) {
        return reported.stream()
                .filter(each -> FirstIdentity.continues(candidate, each))
                .count();
    }

    private boolean isOfGroup(Route route) {
        return links.isSurveyed() && (route.view.identity() == identity || route.view.identity() == 0);
    }

    private boolean isForeign(Route route) {
        return links.isSurveyed() && !isOfGroup(route) && !FirstIdentity.continues(identity, route.view.identity());
    }

    private void advertise(Set<String> next) {
        Set<String> previous = advertised;
        advertised = next;
        links.readvertise(previous, next);
    }

    /** Stops following the group, and cancels its reads. */
    void close() {
        links.remove(this);
        List<Route> busy = routes.stream().filter(each -> each.openRequests > 0).toList();
        routes.clear();
        busy.forEach(each -> each.link.abandonRequests(group, "The client was closed"));
        advertise(Set.of());
    }
}
