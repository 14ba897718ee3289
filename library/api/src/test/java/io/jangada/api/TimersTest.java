package io.jangada.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The order and the encoding of timers. */
class TimersTest {
    private final Timers timers = new Timers();
    private final List<Integer> run = new ArrayList<>();

    @Test
    void dueTimersRunInOrderOfTimeAndKey() {
        timers.schedule("replaced", 1, new byte[] {9});
        timers.schedule("b", 20, new byte[] {3});
        timers.schedule("a", 20, new byte[] {2});
        timers.schedule("c", 10, new byte[] {1});
        timers.schedule("replaced", 21, new byte[] {4});
        timers.runDue(20, command -> run.add((int) command[0]));
        assertThat(run).containsExactly(1, 2, 3);
        assertThat(timers.nextMillis()).isEqualTo(21);
        assertThat(timers.cancel("a")).isFalse();
        assertThat(timers.cancel("replaced")).isTrue();
        assertThat(timers.nextMillis()).isEqualTo(Timers.NEVER);
    }

    @Test
    void anActionMayCancelAndRepeatTimers() {
        timers.schedule("a", 1, new byte[] {1});
        timers.schedule("b", 2, new byte[] {2});
        timers.runDue(5, command -> {
            run.add((int) command[0]);
            timers.cancel("b");
            timers.schedule("a", 1, command);
        });
        assertThat(run).containsExactly(1);
        assertThat(timers.size()).isEqualTo(1);
    }

    @Test
    void onlyTheWholeEncodingIsRead() throws IOException {
        timers.schedule("half a pair " + Character.MIN_HIGH_SURROGATE, -5, new byte[] {1, 2});
        byte[] bytes = timers.toBytes();
        InputStream longer = new ByteArrayInputStream(Arrays.copyOf(bytes, bytes.length + 3));
        assertThat(Timers.readFrom(longer).toBytes()).isEqualTo(bytes);
        assertThat(longer.available()).isEqualTo(3);
        for (int length = 0; length < bytes.length; length++) {
            InputStream shorter = new ByteArrayInputStream(bytes, 0, length);
            assertThatThrownBy(() -> Timers.readFrom(shorter)).isInstanceOf(IOException.class);
        }
    }
}
