package io.jangada.coordination.state;

import static java.util.Objects.requireNonNull;

import io.jangada.coordination.state.GroupAnswer.Row;
import io.jangada.coordination.state.GroupAnswer.Status;
import io.jangada.coordination.state.GroupRequest.Acquire;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The holders and waiters of locks, elections and semaphores. Each is a resource with permits, which exists only while
 * it has claims. Claims get their permits in the order of their commands.
 */
final class ClaimTable {
    private static final class Entry {
        final Acquire request;

        /** 0 while the claim waits. */
        long token;

        /** True if the answer to the command had no token, so that the owner must ask for it. */
        boolean waited;

        Entry(Acquire request) {
            this.request = request;
        }
    }

    private static final class Resource {
        final int capacity;

        /** The holders come first, because no claim passes an earlier one. */
        final Set<Entry> claims = new LinkedHashSet<>(2);

        final Set<Entry> waiting = new LinkedHashSet<>(2);
        int usedPermits;

        Resource(int capacity) {
            this.capacity = capacity;
        }

        boolean hasFree(int permits) {
            return permits <= capacity - usedPermits;
        }
    }

    private static final class OfOwner {
        final Map<Long, Entry> byId = new TreeMap<>();
        final NavigableMap<Long, Entry> waitedByToken = new TreeMap<>();
    }

    private final NavigableMap<String, Resource> resources = new TreeMap<>();
    private final Map<Long, OfOwner> owners = new TreeMap<>();
    private final transient LongSupplier tokens;
    private final transient LongConsumer onGrant;
    private int size;

    /** True while holders from before a restore may still be valid. */
    private boolean suspended;

    /** @param onGrant gets the owner of each waiting claim that becomes a holder */
    ClaimTable(LongSupplier tokens, LongConsumer onGrant) {
        this.tokens = tokens;
        this.onGrant = onGrant;
    }

    GroupAnswer acquire(Acquire request) {
        OfOwner owner = owners.get(request.owner());
        Entry claim = owner == null ? null : owner.byId.get(request.claim());
        if (claim == null) {
            Resource resource = resources.get(request.resource());
            String problem = problem(request, resource);
            if (problem != null) {
                return GroupAnswer.rejected("Cannot acquire " + request.resource() + ": " + problem);
            }
            boolean free = !suspended
                    && (resource == null || (resource.waiting.isEmpty() && resource.hasFree(request.permits())));
            if (!free && !request.waits()) {
                return GroupAnswer.of(Status.REFUSED);
            }
            claim = add(request, free ? tokens.getAsLong() : 0, !free);
        }
        return GroupAnswer.of(claim.token == 0 ? Status.WAITING : Status.DONE, claim.token);
    }

    private @Nullable String problem(Acquire request, @Nullable Resource resource) {
        if (request.permits() < 1 || request.permits() > request.capacity()) {
            return "the claim is for " + request.permits() + " permits. Ask for 1 to " + request.capacity();
        } else if (resource != null && resource.capacity != request.capacity()) {
            return "it is in use with " + resource.capacity + " permits, and this instance names " + request.capacity()
                    + ". Use the same number on all instances, or another name";
        } else if (size >= StateLimits.CLAIMS) {
            return "the group has " + size + " holders and waiters, which is the limit. Release unused locks";
        }
        return null;
    }

    private Entry add(Acquire request, long token, boolean waited) {
        Entry claim = new Entry(request);
        claim.waited = waited;
        Resource resource = resources.computeIfAbsent(request.resource(), name -> new Resource(request.capacity()));
        resource.claims.add(claim);
        owners.computeIfAbsent(request.owner(), id -> new OfOwner()).byId.put(request.claim(), claim);
        size++;
        if (token == 0) {
            resource.waiting.add(claim);
        } else {
            hold(resource, claim, token);
        }
        return claim;
    }

    private void hold(Resource resource, Entry claim, long token) {
        claim.token = token;
        resource.usedPermits += claim.request.permits();
        if (claim.waited) {
            requireNonNull(owners.get(claim.request.owner())).waitedByToken.put(token, claim);
        }
    }

    void release(long ownerId, long claimId) {
        OfOwner owner = owners.get(ownerId);
        Entry claim = owner == null ? null : owner.byId.remove(claimId);
        if (owner != null && claim != null) {
            owner.waitedByToken.remove(claim.token);
            if (owner.byId.isEmpty()) {
                owners.remove(ownerId);
            }
            grant(remove(claim));
        }
    }

    void releaseAll(long ownerId) {
        OfOwner owner = owners.remove(ownerId);
        if (owner != null) {
            // All are removed first, so that no permit goes to another claim of this owner.
            List<Resource> changed = new ArrayList<>();
            owner.byId.values().forEach(claim -> changed.add(remove(claim)));
            changed.forEach(this::grant);
        }
    }

    private Resource remove(Entry claim) {
        Resource resource = requireNonNull(resources.get(claim.request.resource()));
        size--;
        resource.claims.remove(claim);
        if (!resource.waiting.remove(claim)) {
            resource.usedPermits -= claim.request.permits();
        }
        if (resource.claims.isEmpty()) {
            resources.remove(claim.request.resource());
        }
        return resource;
    }

    private void grant(Resource resource) {
        while (!suspended && !resource.waiting.isEmpty()) {
            Entry first = resource.waiting.iterator().next();
            if (!resource.hasFree(first.request.permits())) {
                return;
            }
            resource.waiting.remove(first);
            hold(resource, first, tokens.getAsLong());
            onGrant.accept(first.request.owner());
        }
    }

    void suspend() {
        suspended = true;
    }

    void resume() {
        suspended = false;
        resources.values().forEach(this::grant);
    }

    GroupAnswer grantsAfter(long ownerId, long token) {
        List<Row> rows = new ArrayList<>();
        OfOwner owner = owners.get(ownerId);
        if (owner != null) {
            for (Entry claim : owner.waitedByToken.tailMap(token, false).values()) {
                if (rows.size() == StateLimits.ROWS) {
                    break;
                }
                rows.add(new Row("", null, claim.request.claim(), claim.token));
            }
        }
        return new GroupAnswer(rows.isEmpty() ? Status.WAITING : Status.DONE, 0, null, rows);
    }

    /** Returns rows whose text is the instance, a line break, and the thread, which has none. */
    GroupAnswer list(String prefix, int limit, Function<Long, String> instances) {
        List<Row> rows = new ArrayList<>();
        for (Map.Entry<String, Resource> resource :
                resources.tailMap(prefix, true).entrySet()) {
            if (rows.size() >= limit || !resource.getKey().startsWith(prefix)) {
                break;
            }
            resource.getValue().claims.stream().limit(limit - rows.size()).forEach(claim -> {
                String holder = instances.apply(claim.request.owner()) + "\n" + claim.request.thread();
                rows.add(new Row(resource.getKey(), holder, claim.request.permits(), claim.token));
            });
        }
        return new GroupAnswer(Status.DONE, 0, null, rows);
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeBoolean(suspended);
        out.writeInt(size);
        for (Resource resource : resources.values()) {
            for (Entry claim : resource.claims) {
                claim.request.writeTo(out);
                out.writeLong(claim.token);
                out.writeBoolean(claim.waited);
            }
        }
    }

    /** Fills this empty table. */
    void read(DataInputStream in) throws IOException {
        suspended = in.readBoolean();
        for (int count = in.readInt(); count > 0; count--) {
            add((Acquire) GroupRequest.read(in), in.readLong(), in.readBoolean());
        }
    }
}
