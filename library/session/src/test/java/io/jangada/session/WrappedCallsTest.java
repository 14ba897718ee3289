package io.jangada.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateMachine;
import io.jangada.core.model.Membership;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Entries other than commands reach the state machine inside a {@link SessionStateMachine}. */
class WrappedCallsTest {
    @Test
    void membershipsAndTimersArePassedOn() {
        List<String> calls = new ArrayList<>();
        StateMachine<String> inner = new StateMachine<>() {
            @Override
            public String apply(long index, long term, byte[] command) {
                return "";
            }

            @Override
            public void membershipApplied(long index, long term, Membership membership) {
                calls.add("members at " + index);
            }

            @Override
            public long nextTimerMillis() {
                return 77;
            }

            @Override
            public void timeReached(long index, long term, long epochMillis) {
                calls.add(epochMillis + " at " + index);
            }
        };
        StateMachine<?> outer = new SessionStateMachine<>(inner, ResultCodec.TEXT);
        outer.membershipApplied(2, 1, Membership.NONE);
        outer.timeReached(3, 1, outer.nextTimerMillis());
        assertThat(calls).containsExactly("members at 2", "77 at 3");
    }
}
