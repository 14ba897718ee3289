package io.jangada.objects.transactional;

import static io.jangada.rig.Outcomes.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.LocalNetwork;
import io.jangada.objects.Replicated;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Real members with fixed ids. They form a group sooner than those of an {@link ObjectGroup}. */
final class NumberedGroup extends RealRig {
    private final int size;
    private final Map<Integer, Replicated<?>> members = new TreeMap<>();

    NumberedGroup(int size) {
        super(new LocalNetwork());
        this.size = size;
    }

    /** Starts or restarts a member. */
    <S> Replicated<S> start(int number, Replicated.Builder<S> builder) throws IOException {
        stop(number);
        int id = number + 1;
        Replicated<S> member = own(builder.node(node -> withPeers(connect(node).self(id, address(id)), id, size))
                .directory(path("member" + number))
                .start());
        members.put(number, member);
        return member;
    }

    <S> Replicated<S> member(int number) {
        return (Replicated<S>) requireNonNull(members.get(number));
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
}
