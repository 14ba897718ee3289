package io.jangada.admin;

import static io.jangada.admin.SimulatedHost.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.Protection;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class MemberChangeTest {
    /** Each connection takes two seconds. */
    private record SlowCalls(SimulatedCalls calls) implements AdminEnvironment {
        @Override
        public Socket newSocket() {
            long endNanos = nanoTime() + TimeUnit.SECONDS.toNanos(2);
            calls.time().sleepUntil(() -> nanoTime() >= endNanos);
            return calls.newSocket();
        }

        @Override
        public long nanoTime() {
            return calls.nanoTime();
        }

        @Override
        public void pause() {
            calls.pause();
        }
    }

    @Test
    void aNewVoterHasTheWholeTimeoutToCatchUpEvenIfCallsAreSlow() {
        try (SimulatedTime time = new SimulatedTime(1)) {
            SimulatedCalls calls = new SimulatedCalls("operator", time, SimulatedHost.startAll(time, 3));
            GroupAdmin admin = new GroupAdmin(
                    List.of("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"),
                    new AdminCalls(new SlowCalls(calls), null, Protection.NONE),
                    Duration.ofMinutes(2));
            admin.create(GROUP, List.of(NodeId.of(1), NodeId.of(2)));
            admin.members(GROUP);
            NodeId added = NodeId.of(3);
            time.network.isolate(added);
            time.scheduler.after(TimeUnit.MINUTES.toNanos(1), () -> time.network.heal(added));

            admin.changeMembership(GROUP, MembershipChange.of(new MembershipStep.AddVoter(added, MemberInfo.UNKNOWN)));

            assertThat(admin.members(GROUP).membership().voters()).contains(added);
        }
    }
}
