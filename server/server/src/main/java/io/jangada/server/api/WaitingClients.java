package io.jangada.server.api;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.server.api.WaitingLine.Place;
import io.jangada.server.api.call.OpenStreams;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.GrpcErrors;
import io.jangada.server.auth.StandingPermission;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import io.jangada.server.rpc.IncomingCall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Clients that wait for a lock or an election. A client without a lease gets one, which lasts a minute after the wait.
 * A client whose call fails, is canceled or reaches its deadline leaves the line.
 */
final class WaitingClients {
    private static final long TTL_SECONDS = 60;

    /** The key of a client that leaves exists in its place, in the prefix, and up to four times in the command. */
    private static final long LEAVING_KEY_COPIES = 6;

    private final Commands commands;
    private final WaitingLine line;
    private final OpenStreams streams;

    WaitingClients(Commands commands, WaitingLine line, OpenStreams streams) {
        this.commands = commands;
        this.line = line;
        this.streams = streams;
    }

    WaitingLine line() {
        return line;
    }

    /**
     * Joins the line and waits until this client is the first one. The client needs the permission to read and write
     * all keys of the line, also at the end of the wait. Call this while the call is being started.
     */
    CompletableFuture<Place> enter(Bytes name, long lease, Bytes value, UnaryCall<?> call) {
        Waiter waiter = new Waiter(WaitingLine.prefix(name), call, lease == 0);
        if (lease != 0) {
            return waiter.join(lease, value);
        }
        LeaseGrantRequest grant = commands.grant(0, TTL_SECONDS);
        return commands.propose(grant, call.caller(), call.eventLoop())
                .thenCompose(granted -> waiter.join(grant.id(), value));
    }

    /** One call that waits. */
    private final class Waiter {
        private final Bytes prefix;
        private final UnaryCall<?> call;
        private final boolean renewsLease;
        private final StandingPermission permission;
        private final long timeoutMillis = IncomingCall.current().timeoutMillis();
        private final long startNanos = IncomingCall.current().arrivalNanos();

        Waiter(Bytes prefix, UnaryCall<?> call, boolean renewsLease) {
            this.prefix = prefix;
            this.call = call;
            this.renewsLease = renewsLease;
            this.permission = line.permission(prefix, call.caller());
        }

        CompletableFuture<Place> join(long lease, Bytes value) {
            return line.join(prefix, lease, value, call).thenCompose(this::awaitFirst);
        }

        private CompletableFuture<Place> awaitFirst(Place place) {
            CompletableFuture<Void> first = line.awaitFirst(place);
            Runnable stop = () -> first.completeExceptionally(new ServerException(ServerError.STOPPED));
            streams.add(stop);
            call.whenCancelled(() -> {
                if (!first.cancel(false)) {
                    // The client was the first one, but does not know it.
                    leave(place);
                }
            });
            List<Future<?>> timers = startTimers(place, first);
            return first.thenRun(permission::check).handle((nothing, failure) -> {
                streams.remove(stop);
                timers.forEach(timer -> timer.cancel(false));
                if (failure != null) {
                    leave(place);
                    throw new CompletionException(GrpcErrors.causeOf(failure));
                }
                return place;
            });
        }

        private List<Future<?>> startTimers(Place place, CompletableFuture<Void> first) {
            List<Future<?>> timers = new ArrayList<>();
            if (timeoutMillis > 0) {
                // A client that has lost its network cannot cancel the call.
                long leftNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis) - (call.nanoTime() - startNanos);
                Runnable timeOut =
                        () -> first.completeExceptionally(new ServerException(ServerError.DEADLINE_EXCEEDED));
                timers.add(call.eventLoop().schedule(timeOut, leftNanos, TimeUnit.NANOSECONDS));
            }
            if (renewsLease) {
                Runnable renew = () -> renew(place, first);
                timers.add(call.eventLoop()
                        .scheduleWithFixedDelay(renew, TTL_SECONDS / 3, TTL_SECONDS / 3, TimeUnit.SECONDS));
            }
            return timers;
        }

        private void renew(Place place, CompletableFuture<Void> first) {
            try {
                permission.check();
                commands.renew(place.lease(), call.eventLoop());
            } catch (KvException e) {
                first.completeExceptionally(e);
            }
        }

        /** The command outlasts the call, so it has a charge of its own. */
        private void leave(Place place) {
            long bytes = LEAVING_KEY_COPIES * place.key().length();
            call.charge().addUntil(line.abandon(place, call.eventLoop()), bytes);
        }
    }
}
