package io.jangada.remote;

import io.jangada.api.GroupId;
import io.jangada.api.internal.FirstIdentity;
import io.jangada.core.model.NodeId;
import io.jangada.remote.wire.FrameBody;
import io.jangada.session.SessionOptions;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The links of a client: one for each configured or advertised address, whatever the number of groups. Passes the views
 * that arrive to the routers of the groups. Runs on the thread of the client.
 */
final class ServerLinks {
    private static final int MAX_DISCOVERED = 1_024;

    private final ClientContext client;
    private final List<String> configured;
    private final Map<String, ServerLink> links = new LinkedHashMap<>();
    private final Map<GroupId, Router> routers = new HashMap<>();

    /** The number of groups that advertise each address. */
    private final Map<String, Integer> advertised = new HashMap<>();

    private final CompletableFuture<Boolean> firstContact = new CompletableFuture<>();
    private volatile String problems;
    private long createdLinks;
    private boolean surveyed;
    private boolean closed;

    ServerLinks(ClientContext client, List<String> configured) {
        this.client = client;
        this.configured = configured;
        this.problems = "no response from " + configured;
    }

    void start() {
        configured.forEach(this::open);
    }

    /**
     * Returns whether enough servers have answered to choose the group. The first one that answers can belong to
     * another group. Hosts do not report the groups that they lack, so their clients cannot wait for that.
     */
    boolean isSurveyed() {
        return surveyed || client.forHosts();
    }

    /**
     * Returns the identities that the servers of one group have reported. A configured server also counts while it is
     * unreachable, so that an outage does not move the client to another group that it has already seen.
     */
    Stream<Long> identities() {
        return links.values().stream()
                .filter(link -> link.isConnected() || configured.contains(link.address))
                .map(link -> link.identity);
    }

    /** A group that appears after the loss of servers can be their replacement, so they must not outnumber it. */
    void identityArrived(long identity) {
        if (!client.forHosts()
                && links.values().stream().noneMatch(link -> FirstIdentity.continues(link.identity, identity))) {
            links.values().forEach(ServerLink::discardStaleIdentity);
        }
    }

    private void checkSurvey(ServerLink latest) {
        long agreeing = links.values().stream()
                .filter(link -> link.isConnected() && link.identity == latest.identity)
                .count();
        if (client.forHosts()
                || 2 * agreeing > links.size()
                || links.values().stream().allMatch(link -> link.isConnected() || link.hasFailedToConnect())) {
            endSurvey();
        }
    }

    private void endSurvey() {
        if (!surveyed && links.values().stream().anyMatch(ServerLink::isConnected)) {
            surveyed = true;
            routers.values().forEach(Router::changed);
            firstContact.complete(true);
        }
    }

    private void open(String address) {
        if (!closed && !links.containsKey(address) && links.size() < configured.size() + MAX_DISCOVERED) {
            ServerLink added = new ServerLink(address, createdLinks++, client, this);
            links.put(address, added);
            added.connect();
        }
    }

    /** Returns a future with true when the first server is usable, or false if each address has failed before. */
    CompletableFuture<Boolean> firstContact() {
        return firstContact;
    }

    /** Returns the error message for a client without connections. Thread-safe. */
    String unreachable() {
        return "Cannot reach a " + (client.forHosts() ? "host of" : "member of the group") + " \"" + client.group()
                + "\" (" + problems + ")";
    }

    /** Returns the error message for a group for which no connected server has sent a view. */
    String notFound(GroupId group) {
        if (!client.forHosts() || links.values().stream().noneMatch(ServerLink::isConnected)) {
            return unreachable();
        }
        return "No connected host runs group " + group + (problems.isEmpty() ? "" : " (" + problems + ")")
                + ". Start the group, or add its hosts to the addresses of the client";
    }

    Collection<ServerLink> all() {
        return links.values();
    }

    void add(Router router) {
        routers.put(router.group, router);
    }

    void remove(Router router) {
        routers.remove(router.group, router);
    }

    /** Connects to the addresses that a group has started to advertise, and disconnects from obsolete ones. */
    void readvertise(Set<String> previous, Set<String> next) {
        for (String address : next) {
            advertised.merge(address, 1, Integer::sum);
            open(address);
        }
        for (String address : previous) {
            advertised.computeIfPresent(address, (key, groups) -> groups == 1 ? null : groups - 1);
            ServerLink obsolete =
                    advertised.containsKey(address) || configured.contains(address) ? null : links.remove(address);
            if (obsolete != null) {
                obsolete.close();
            }
        }
    }

    void viewArrived(ServerLink link, GroupId group, NodeId node, FrameBody.View view) {
        Router router = routers.get(group);
        if (router != null) {
            router.viewArrived(link, node, view);
        }
    }

    void groupLeft(ServerLink link, GroupId group) {
        Router router = routers.get(group);
        if (router != null) {
            router.lost(link);
        }
    }

    void connected(ServerLink link) {
        routers.keySet().forEach(link::watch);
        describeProblems();
        checkSurvey(link);
        if (!surveyed) {
            // A silent server must not use up the deadline of the first request.
            SessionOptions options = client.options();
            long nanos = Math.min(
                    options.attemptTimeout().toNanos(), options.deadline().toNanos());
            client.after(nanos / 4, this::endSurvey);
        }
    }

    void disconnected(ServerLink link, boolean wasConnected) {
        if (wasConnected) {
            routers.values().forEach(router -> router.lost(link));
        }
        describeProblems();
        checkSurvey(link);
        if (links.values().stream().allMatch(ServerLink::hasFailedToConnect)) {
            firstContact.complete(false);
        }
    }

    private void describeProblems() {
        problems = links.values().stream()
                .filter(link -> !link.isConnected())
                .map(ServerLink::problem)
                .collect(Collectors.joining("; "));
    }

    void close() {
        closed = true;
        List.copyOf(links.values()).forEach(ServerLink::close);
    }
}
