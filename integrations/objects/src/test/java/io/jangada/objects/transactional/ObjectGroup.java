package io.jangada.objects.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.MemberList;
import io.jangada.objects.Replicated;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Real members on loopback ports. Each can restart with other classes. */
final class ObjectGroup implements AutoCloseable {
    private final Path folder;
    private final List<String> addresses;
    private final Map<Integer, Replicated<?>> members = new TreeMap<>();

    ObjectGroup(Path folder, int size) {
        this.folder = folder;
        this.addresses = FreePorts.addresses(size);
    }

    /** Starts or restarts a member. */
    <S> Replicated<S> start(int number, Replicated.Builder<S> builder) throws IOException {
        stop(number);
        Replicated<S> member = builder.members(MemberList.of(addresses).self(addresses.get(number)))
                .directory(folder.resolve("member" + number))
                .node(node -> node.requestTimeout(Duration.ofMinutes(1)))
                .start();
        members.put(number, member);
        return member;
    }

    /** Starts all members, and returns the first. */
    <S> Replicated<S> startAll(Supplier<Replicated.Builder<S>> builder) throws IOException {
        for (int number = 0; number < addresses.size(); number++) {
            start(number, builder.get());
        }
        return member(0);
    }

    <S> Replicated<S> member(int number) {
        return (Replicated<S>) Objects.requireNonNull(members.get(number));
    }

    int leader() {
        int[] found = {-1};
        await(() -> {
            members.forEach(
                    (number, member) -> found[0] = member.node().status().raft().leads() ? number : found[0]);
            return found[0] >= 0;
        });
        return found[0];
    }

    void stop(int number) {
        Replicated<?> member = members.remove(number);
        if (member != null) {
            member.close();
        }
    }

    void assertEqualReplicas() {
        assertThat(member(leader())
                        .node()
                        .compareStates(Duration.ofMinutes(1))
                        .join()
                        .equal())
                .hasSize(members.size());
    }

    static Throwable failureOf(CompletableFuture<?> call) {
        Throwable thrown = catchThrowable(call::join);
        assertThat(thrown).isInstanceOf(CompletionException.class);
        return Objects.requireNonNull(thrown.getCause());
    }

    static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline)
                    .as("the time after the deadline")
                    .isNegative();
            LockSupport.parkNanos(5_000_000);
        }
    }

    void stopAll() {
        List.copyOf(members.keySet()).forEach(this::stop);
    }

    @Override
    public void close() {
        stopAll();
    }
}
