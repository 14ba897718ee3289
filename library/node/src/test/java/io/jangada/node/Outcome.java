package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Returns how requests have ended. */
public final class Outcome {

    private Outcome() {}

    /** Returns the exception with which a future has failed. Fails the test if the future has not failed. */
    public static Throwable failureOf(CompletableFuture<?> future) {
        List<Throwable> caught = new ArrayList<>();
        assertThat(future).isCompletedExceptionally();
        assertThat(future.handle((result, failure) -> caught.add(failure))).isDone();
        return caught.get(0);
    }
}
