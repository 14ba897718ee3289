package io.jangada.coordination;

import io.jangada.MemberList;
import io.jangada.api.RaftNode;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Finds out, on a thread of its own, whether an instance with a list is a member. A name that does not resolve can be
 * that of this machine, or that of a lost member. Meanwhile the instance works as a remote client, but is not ready.
 */
final class ListedRole implements AutoCloseable {
    /** Java caches an unknown name for ten seconds. */
    private static final long PATIENCE_SECONDS = 12;

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    interface MemberStart {
        RaftNode<?> run(String self, Deque<Runnable> parts) throws IOException;
    }

    private final MemberList members;
    private final ExecutorService thread =
            new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                Thread created = new Thread(task, "jangada-coordination-role");
                created.setDaemon(true);
                return created;
            });
    private final Deque<Runnable> parts = new ArrayDeque<>();
    private final FutureTask<Optional<String>> self;

    /** The reason why a deployment must not take this instance for a plain client; otherwise null. */
    volatile @Nullable String doubt;

    /** The node of a member whose name has resolved after the start. */
    volatile @Nullable RaftNode<?> node;

    ListedRole(MemberList members) {
        this.members = members;
        this.self = new FutureTask<>(members::findSelf);
    }

    /** Returns the address of this instance, or null if it is not listed or still unknown. */
    @Nullable
    String awaitSelf(BooleanSupplier mayBeClient) throws IOException {
        CompletableFuture<?> ended = CompletableFuture.runAsync(self, thread);
        if (!Instance.await(ended, TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS))) {
            return mayBeClient.getAsBoolean() ? null : members.findSelf().orElse(null);
        }
        return found().orElse(null);
    }

    private Optional<String> found() throws IOException {
        try {
            return self.get();
        } catch (ExecutionException | InterruptedException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        }
    }

    /** Continues the search for an instance that has started as a remote client. */
    void watch(Instance instance, MemberStart start) {
        doubt = "This instance checks whether it has the address of a voter. If a name"
                + " in the list does not resolve, set MemberList.self to the name of this instance";
        thread.execute(() -> {
            try {
                Optional<String> own = found();
                if (own.isPresent()) {
                    startMember(own.get(), start);
                } else {
                    awaitNoVote(instance);
                }
                doubt = null;
            } catch (IOException | RuntimeException e) {
                doubt = "This instance cannot take its role. Remove the cause, and restart it: " + e.getMessage();
            }
        });
    }

    private synchronized void startMember(String own, MemberStart start) throws IOException {
        if (!thread.isShutdown()) {
            node = start.run(own, parts);
        }
    }

    /**
     * After the rollback of a longer list, or with another spelling of its address, this instance is a missing voter.
     */
    private void awaitNoVote(Instance instance) throws IOException {
        for (; !thread.isShutdown(); LockSupport.parkNanos(PAUSE_NANOS)) {
            CompletableFuture<GroupAnswer> voters = instance.client.query(new GroupRequest.GetVoters());
            if (Instance.await(voters, instance.times.requestTimeout().toNanos())
                    && !voters.isCompletedExceptionally()) {
                List<String> addresses = voters.join().rows().stream()
                        .map(GroupAnswer.Row::name)
                        .filter(address -> !address.isEmpty())
                        .toList();
                // Members of older releases do not name the voters.
                Optional<String> own = members.findSelfAmong(addresses.isEmpty() ? members.addresses() : addresses);
                if (own.isEmpty()) {
                    return;
                }
                String text = "The group has a voter at " + own.get() + " on this machine, but the address of this"
                        + " instance is not in the list " + members.addresses() + ". If this instance is that voter,"
                        + " write that address in the list and in MemberList.self (jangada-group.self). Otherwise"
                        + " start that voter, or remove it (MemberList.removing, or jangada-group.remove)";
                if (!text.equals(doubt)) {
                    LoggerFactory.getLogger(Coordination.class).warn(text);
                }
                doubt = text;
            }
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        synchronized (this) {
            parts.forEach(Runnable::run);
        }
    }
}
