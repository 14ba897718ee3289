package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ReadLevel;
import io.jangada.core.model.NodeId;
import io.jangada.remote.wire.FailureKind;
import io.jangada.remote.wire.FrameBody;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tracks the servers and the leader, and chooses the server for each attempt. Runs on the thread of the client. */
final class Router {
    private final ClientContext client;
    private final List<String> configured;
    private final Map<String, ServerLink> endpoints = new LinkedHashMap<>();
    private final CompletableFuture<Boolean> firstContact = new CompletableFuture<>();

    /** The view with the highest term among those that name a leader. */
    private volatile FrameBody.View newest = FrameBody.View.EMPTY;

    private volatile String problems;

    Router(ClientContext client, List<String> configured) {
        this.client = client;
        this.configured = configured;
        this.problems = "no response from " + configured;
    }

    void start() {
        updateEndpoints();
    }

    /** Returns a future with true after the first connection, or false if each address has failed before that. */
    CompletableFuture<Boolean> firstContact() {
        return firstContact;
    }

    /** Returns the probable leader. Thread-safe. */
    NodeId leader() {
        return newest.leader();
    }

    /** Returns the error message for a client without connections. Thread-safe. */
    String unreachable() {
        return "Cannot reach a member of the group \"" + client.group() + "\" (" + problems + ")";
    }

    /** Sends a request once, and passes exactly one reply or failure to the consumer within the timeout. */
    void request(FrameBody message, long timeoutNanos, Consumer<FrameBody> reply) {
        boolean anyMember = message instanceof FrameBody.Query query
                && (query.level() instanceof ReadLevel.Local || query.level() instanceof ReadLevel.BoundedStale);
        long now = System.nanoTime();
        ServerLink best = null;
        long bestRank = Long.MAX_VALUE;
        for (ServerLink each : endpoints.values()) {
            long rank = each.avoidedNanos(now) + (anyMember ? 0 : distanceToLeader(each));
            if (each.isConnected() && rank < bestRank) {
                best = each;
                bestRank = rank;
            }
        }
        if (best == null) {
            reply.accept(new FrameBody.Failure(FailureKind.UNAVAILABLE, unreachable()));
        } else {
            best.request(message, timeoutNanos, reply);
        }
    }

    /** Returns 0 for the leader, 1 for a member that can forward to it, and 2 for others. */
    private int distanceToLeader(ServerLink endpoint) {
        if (endpoint.view().leader().isNone() || endpoint.view().term() < newest.term()) {
            return 2;
        }
        return endpoint.node().equals(newest.leader()) ? 0 : 1;
    }

    private void changed() {
        List<ServerLink> all = List.copyOf(endpoints.values());
        long previousTerm = newest.term();
        newest = all.stream()
                .map(ServerLink::view)
                .filter(view -> !view.leader().isNone())
                .max(Comparator.comparingLong(FrameBody.View::term))
                .orElse(FrameBody.View.EMPTY);
        problems = all.stream().map(ServerLink::problem).collect(Collectors.joining("; "));
        if (all.stream().anyMatch(ServerLink::isConnected)) {
            updateEndpoints();
            firstContact.complete(true);
        } else if (all.stream().allMatch(ServerLink::hasFailedToConnect)) {
            firstContact.complete(false);
        }
        for (ServerLink each : all) {
            // The previous leader may hang. Its requests would otherwise wait for their timeout.
            if (newest.term() > previousTerm && each.view().term() < newest.term()) {
                each.abandonRequests("No reply before node " + newest.leader() + " became the leader");
            }
        }
    }

    /** Connects to the configured and the advertised addresses, and disconnects from others. */
    private void updateEndpoints() {
        List<String> wanted = Stream.concat(
                        configured.stream(),
                        endpoints.values().stream().flatMap(each -> each.view().addresses().stream()))
                .distinct()
                .limit(configured.size() + (long) FrameBody.View.MAX_ADDRESSES)
                .toList();
        for (String address : List.copyOf(endpoints.keySet())) {
            // Only a member that knows the leader and advertises addresses shows that others are obsolete.
            if (!wanted.contains(address) && !newest.addresses().isEmpty()) {
                requireNonNull(endpoints.remove(address)).close();
            }
        }
        for (String address : wanted) {
            if (!endpoints.containsKey(address)
                    && endpoints.size() < configured.size() + FrameBody.View.MAX_ADDRESSES) {
                ServerLink added = new ServerLink(address, client, this::changed);
                endpoints.put(address, added);
                added.connect();
            }
        }
    }

    void close() {
        endpoints.values().forEach(ServerLink::close);
    }
}
