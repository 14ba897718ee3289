package io.jangada.node.request;

import io.jangada.api.GroupId;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.RaftException;
import io.jangada.api.internal.GroupScope;
import io.jangada.node.thread.CallbackExecutor;
import io.jangada.node.thread.OpenCalls;
import io.jangada.node.thread.UserCalls;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The future of a request.
 *
 * <p>{@link #complete} and {@link #completeExceptionally} run the callbacks of the user on the calling thread.
 * {@link #succeed} and {@link #fail} run them on the callback threads of the node, so that a callback cannot block the
 * caller.
 *
 * @param <T> the result
 */
public final class RequestFuture<T> extends CompletableFuture<T> implements OpenCalls.Call {
    private final @Nullable CallbackExecutor callbacks;
    private final @Nullable UserCalls completingCalls;
    private final @Nullable GroupId group;
    private volatile boolean completing;
    private volatile boolean quiet;
    private OpenCalls.@Nullable Page page;
    private int slot;

    /** Only for the thread of the loop. */
    private boolean mayTakeEffect;

    /** Creates the future of a request of the node itself. All its callbacks run on the completing thread. */
    public RequestFuture() {
        this(null, null, null);
    }

    /**
     * Creates the future of a request of a client.
     *
     * @param executor runs the callbacks after {@link #succeed} and {@link #fail}
     * @param calls the user calls of the worker that completes this future. User code that waits for the future in one
     *     of them would wait forever, so it gets an exception.
     */
    public RequestFuture(CallbackExecutor executor, @Nullable UserCalls calls) {
        this(executor, calls, executor.group());
        executor.openCalls().add(this);
    }

    private RequestFuture(@Nullable CallbackExecutor callbacks, @Nullable UserCalls calls, @Nullable GroupId group) {
        this.callbacks = callbacks;
        this.completingCalls = calls;
        this.group = group;
    }

    @Override
    public void listedAt(OpenCalls.Page atPage, int atSlot) {
        page = atPage;
        slot = atSlot;
    }

    /** Records that the loop has accepted a request that changes the group. */
    public void accepted() {
        mayTakeEffect = true;
    }

    @Override
    public void abandon(RuntimeException noEffect) {
        String unknown = "the request may or may not take effect: " + noEffect.getMessage();
        fail(mayTakeEffect ? new OutcomeUnknownException(unknown) : noEffect);
    }

    /** Marks a request whose work causes no event for listeners. */
    public void setQuiet(boolean value) {
        quiet = value;
    }

    public boolean isQuiet() {
        return quiet;
    }

    /** Returns a future that, like this one, cannot be waited for on the thread that completes it. */
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new RequestFuture<>(null, completingCalls, group);
    }

    private void requireOtherThread() {
        UserCalls calls = completingCalls;
        if (calls != null && !isDone() && calls.isIn(Thread.currentThread())) {
            throw new IllegalStateException(GroupScope.inGroup(
                    group,
                    "a callback, query or state machine cannot wait for its node: it runs on the"
                            + " thread that applies commands, which completes this future. Use thenCompose instead of"
                            + " join, or wait on another thread"));
        }
    }

    @Override
    public T join() {
        requireOtherThread();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        requireOtherThread();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        requireOtherThread();
        return super.get(timeout, unit);
    }

    @Override
    public boolean completeExceptionally(Throwable why) {
        if (group != null && why instanceof RaftException known) {
            known.initGroup(group);
        }
        return released(super.completeExceptionally(why));
    }

    @Override
    public boolean complete(@Nullable T result) {
        return released(super.complete(result));
    }

    private boolean released(boolean result) {
        if (page != null) {
            page.release(slot);
        }
        return result;
    }

    public void succeed(@Nullable T result) {
        completeOnCallbackThread(() -> complete(result));
    }

    public void fail(Throwable why) {
        completeOnCallbackThread(() -> completeExceptionally(why));
    }

    /** Only the first outcome counts. */
    private void completeOnCallbackThread(Runnable completion) {
        if (!completing && !isDone()) {
            completing = true;
            try {
                if (callbacks == null) {
                    completion.run();
                } else {
                    callbacks.executeUntilDone(completion);
                }
            } catch (Error e) {
                completing = false;
                throw e;
            }
        }
    }
}
