package io.jangada.server.embedded;

import io.jangada.server.cluster.ServerEvents;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits until a server can execute requests. */
final class Readiness implements ServerEvents {
    private final CompletableFuture<Void> serving = new CompletableFuture<>();

    /** @throws IllegalStateException if the server has failed, or is not ready within this time */
    void await(long limit, TimeUnit unit) {
        try {
            serving.get(limit, unit);
        } catch (ExecutionException e) {
            throw new IllegalStateException("The embedded server has stopped: " + e.getCause(), e.getCause());
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "The embedded server could not execute requests within " + limit + " "
                            + unit.name().toLowerCase(Locale.ROOT)
                            + ". Check the log of this program, and whether the machine is overloaded",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting for the embedded server", e);
        }
    }

    @Override
    public void serving() {
        serving.complete(null);
    }

    @Override
    public void leader(String leader, long term) {
        // Clients notice a change of the leader only as a delay.
    }

    @Override
    public void removed() {
        serving.completeExceptionally(new IllegalStateException("the data folder belongs to another member"));
    }

    @Override
    public void failed(Throwable cause) {
        serving.completeExceptionally(cause);
    }
}
