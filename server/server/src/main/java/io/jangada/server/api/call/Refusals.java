package io.jangada.server.api.call;

import io.grpc.Status;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.server.api.message.GrpcErrors;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import io.jangada.server.rpc.IncomingCall;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Confirms refusals that depend on the replicated state. A member that lags may lack the user, the permission or the
 * end of an alarm that its client already knows.
 */
public final class Refusals {
    private static final Set<String> OF_PERMISSIONS =
            Set.of(KvError.PERMISSION_DENIED.text(), KvError.USER_EMPTY.text());

    /** A client logs in again after these, which is possible without a leader. */
    private static final Set<String> OF_TOKENS =
            Set.of(ServerError.INVALID_TOKEN.text(), KvError.OLD_CREDENTIALS.text());

    private static final Set<String> OF_ALARMS = Set.of(ServerError.NO_SPACE.text(), ServerError.CORRUPT.text());

    private Refusals() {}

    /** Returns whether a newer state could change this outcome of a call. */
    public static boolean mayBeStale(Status status, boolean anyAlarm) {
        String text = status.getDescription();
        return text != null
                && (OF_PERMISSIONS.contains(text)
                        || OF_TOKENS.contains(text)
                        || (anyAlarm && OF_ALARMS.contains(text)));
    }

    /**
     * Returns a future that completes when the refused call can be checked again. All such calls share one barrier.
     *
     * @param local whether the call needs no leader, so that the state of an isolated member decides
     */
    public static CompletableFuture<?> confirm(Backend backend, IncomingCall call, Status refusal, boolean local) {
        boolean needsLeader = !local && OF_PERMISSIONS.contains(String.valueOf(refusal.getDescription()));
        BooleanSupplier decidesAlone = () -> !needsLeader && !backend.watch().leaderKnown();
        return decidesAlone.getAsBoolean()
                ? CompletableFuture.completedFuture(0L)
                : backend.requests()
                        .sharedBarrier(backend.limits().requestTimeout(), call.eventLoop())
                        .exceptionallyCompose(failure -> decidesAlone.getAsBoolean()
                                ? CompletableFuture.completedFuture(0L)
                                : CompletableFuture.failedFuture(failure));
    }

    /** Runs a check. Returns null if it passes, and otherwise the result of {@link #confirm}. */
    public static @Nullable CompletableFuture<?> confirmIfRefused(
            Backend backend, IncomingCall call, boolean local, Runnable check) {
        try {
            check.run();
            return null;
        } catch (KvException | ServerException e) {
            return confirm(backend, call, GrpcErrors.statusOf("check", e), local);
        }
    }
}
