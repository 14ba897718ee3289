package io.jangada.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.MetricsListener;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Counts the work for one command on three hosts. Each run of a worker follows a hand-over between threads. */
class CostOfACommandTest {
    private final VirtualHosts hosts = new VirtualHosts(1);
    private int turns;
    private int messageSteps;

    @Test
    void theStepsAndHandOversOfACommandDoNotGrow() {
        VirtualHosts.ALL.forEach(host -> hosts.start(host, 1));
        hosts.pass(5_000);
        write();
        MetricsListener counter = new MetricsListener() {
            @Override
            public void loopWorked(long nanos) {
                turns++;
            }

            @Override
            public void messageHandled(String type, long nanos) {
                messageSteps++;
            }
        };
        VirtualHosts.ALL.forEach(host -> hosts.node(host, 1).addMetricsListener(counter));
        hosts.workerRuns = 0;

        write();

        // Two appends, their responses, and two commit notices.
        assertThat(messageSteps).isEqualTo(6);
        assertThat(turns).isBetween(1, 9);
        assertThat(hosts.workerRuns).isBetween(1L, 15L);
    }

    private void write() {
        CompletableFuture<String> result = hosts.node(hosts.leader(1), 1).propose(new byte[1]);
        hosts.pass(0);
        assertThat(result).isCompleted();
    }
}
