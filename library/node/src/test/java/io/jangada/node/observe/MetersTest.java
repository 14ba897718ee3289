package io.jangada.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.MetricsListener;
import io.jangada.api.spi.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetersTest {

    @Test
    void aListenerThatFailsIsRemovedAndTheNextOneGetsTheCall() {
        List<String> calls = new ArrayList<>();
        Meters meters = new Meters(Clock.SYSTEM, null);
        meters.add(new MetricsListener() {
            @Override
            public void loopWorked(long nanos) {
                calls.add("failing " + nanos);
                throw new IllegalStateException("planted");
            }
        });
        MetricsListener working = new MetricsListener() {
            @Override
            public void loopWorked(long nanos) {
                calls.add("working " + nanos);
            }
        };
        meters.add(working);
        meters.each(listener -> listener.loopWorked(1));
        meters.each(listener -> listener.loopWorked(2));
        meters.remove(working);
        assertThat(meters.isOn()).isFalse();
        assertThat(calls).containsExactly("failing 1", "working 1", "working 2");
    }
}
