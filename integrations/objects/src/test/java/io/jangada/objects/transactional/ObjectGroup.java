package io.jangada.objects.transactional;

import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.MemberList;
import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import io.jangada.objects.Replicated;
import io.jangada.rig.Outcomes;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Real members with fixed ids on loopback ports. Each can restart with other classes. */
final class ObjectGroup extends RealRig {
    private final int size;
    private final boolean listed;
    private final Map<Integer, Replicated<?>> members = new TreeMap<>();

    ObjectGroup(int size) {
        this(size, false);
    }

    private ObjectGroup(int size, boolean listed) {
        super(null);
        this.size = size;
        this.listed = listed;
    }

    /** Returns a group with a {@link MemberList}. Its members wait 1.5 seconds before they bootstrap it. */
    static ObjectGroup listed(int size) {
        return new ObjectGroup(size, true);
    }

    /** Starts or restarts a member. */
    <S> Replicated<S> start(int number, Replicated.Builder<S> builder) throws IOException {
        stop(number);
        int id = number + 1;
        Replicated.Builder<S> placed = listed
                ? builder.members(MemberList.of(addresses(size)).self(address(id)))
                : builder.node(node -> withPeers(node.self(id, address(id)), id, size));
        Replicated<S> member = own(
                placed.directory(path("member" + number)).node(this::connect).start());
        members.put(number, member);
        return member;
    }

    /** Starts all members, and returns the first. */
    <S> Replicated<S> startAll(Supplier<Replicated.Builder<S>> builder) throws IOException {
        for (int number = 0; number < size; number++) {
            start(number, builder.get());
        }
        return member(0);
    }

    <S> Replicated<S> member(int number) {
        return (Replicated<S>) Objects.requireNonNull(members.get(number));
    }

    int leader() {
        int[] found = {-1};
        until(() -> {
            members.forEach(
                    (number, member) -> found[0] = member.node().status().raft().leads() ? number : found[0]);
            return found[0] >= 0;
        });
        return found[0];
    }

    /** Rolls the group back. Only the leader accepts that call, so no election may start meanwhile. */
    void rollBack(byte[] backup) throws IOException {
        List<RaftNode<?>> nodes =
                members.values().stream().<RaftNode<?>>map(Replicated::node).toList();
        try {
            Outcomes.restore(StableLeader.await(nodes), backup);
        } finally {
            nodes.forEach(node -> node.reconfigure(settings -> settings.withTiming(Timing.DEFAULT)));
        }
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
}
