package io.jangada.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.LocalNetwork;
import io.jangada.RaftHost;
import io.jangada.admin.AdminServer;
import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.cli.Main;
import io.jangada.core.model.NodeId;
import io.jangada.micrometer.JangadaMetrics;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class RebuildCommandTest {
    private final LocalNetwork network = new LocalNetwork();
    private String endpoints = "";

    private String run(int exitCode, String line) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        assertThat(Main.run(out, out, (line + " --admin " + endpoints).split(" ", -1)))
                .as("%s", text)
                .isEqualTo(exitCode);
        return text.toString();
    }

    private record Constant(int value) implements StateMachine<String> {
        @Override
        public String apply(long index, long term, byte[] command) {
            return "";
        }

        @Override
        public Optional<StateSnapshot> stateForDigest() {
            return Optional.of(StateSnapshot.of(new byte[value]));
        }
    }

    /** The first replica on each host has its own state, and later ones have that of host 1. */
    private RaftHost host(int id, Path folder) throws IOException {
        AtomicInteger next = new AtomicInteger(id);
        return RaftHost.builder()
                .self(NodeId.of(id), "h:" + id)
                .network(network)
                .directory(folder.resolve("h" + id))
                .stateMachines(group -> new Constant(next.getAndSet(1)))
                .start();
    }

    @Test
    void theAdviceOfTheCommandsEndsADivergence(@TempDir Path folder) throws Exception {
        try (RaftHost one = host(1, folder);
                RaftHost two = host(2, folder);
                AdminServer first = AdminServer.forHost(one).start("127.0.0.1:0");
                AdminServer second = AdminServer.forHost(two).start("127.0.0.1:0")) {
            endpoints = "127.0.0.1:" + first.address().getPort() + ",127.0.0.1:"
                    + second.address().getPort();
            run(0, "group create 7 --on 1,2");
            MeterRegistry registry = new SimpleMeterRegistry();
            CountDownLatch named = new CountDownLatch(2);
            new JangadaMetrics(one.node(new GroupId(7)).orElseThrow()).bindTo(registry);
            registry.config().onMeterAdded(meter -> {
                if (meter.getId().getName().equals("jangada.diverged")) {
                    named.countDown();
                }
            });
            assertThat(run(1, "group compare 7")).contains("[1, 2] differ", "group rebuild");
            named.await();
            assertThat(run(1, "group compare 7 -w json")).contains("\"equal\":[]");
            assertThat(run(1, "group list")).contains("[1, 2] differ");
            assertThat(run(1, "group rebuild 7 2")).contains("--trust-others");
            Gauge diverged = registry.get("jangada.diverged").tag("member", "2").gauge();
            assertThat(diverged.value()).isOne();
            run(0, "group demote 7 2");
            assertThat(run(2, "group rebuild 7 2 --trust-others")).contains("--as voter");
            run(0, "group rebuild 7 2 --trust-others --as voter");
            run(0, "group compare 7");
            assertThat(run(0, "group list")).doesNotContain("LEARNER");
            assertThat(diverged.value()).isZero();
        }
    }
}
