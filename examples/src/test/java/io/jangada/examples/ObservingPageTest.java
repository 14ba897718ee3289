package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.api.MetricsListener;
import io.jangada.api.NodeEvent;
import io.jangada.api.Observation;
import io.jangada.api.RaftNode;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the code on the page docs/library/observing.md. */
@Timeout(120)
final class ObservingPageTest {
    /** Code between {@code // [name} and {@code // name]} is on the page. */
    private static final Pattern MARKED = Pattern.compile("// \\[([a-z]+)\\n(.*?)\\n *// \\1\\]", Pattern.DOTALL);

    @Test
    void aNodeIsObservedAndMeasured() throws Exception {
        try (RaftNode<String> node = Jangada.builder(new ReplicatedMap())
                .self(NodeId.of(1), "localhost:10001")
                .inMemory()
                .network(new LocalNetwork())
                .requestTimeout(Duration.ofMinutes(1))
                .start()) {
            // [observe
            Observation observation = node.observe(
                    NodeEvent.LeaderChanged.class,
                    event -> System.out.println("term " + event.term() + " has the leader " + event.leader()));
            // observe]
            LongAccumulator slowest = new LongAccumulator(Math::max, 0);
            node.addMetricsListener(new MetricsListener() {
                @Override
                public void commandsCompleted(int commands, long nanos) {
                    slowest.accumulate(nanos);
                }
            });
            byte[] command = "greeting=hello".getBytes(StandardCharsets.UTF_8);
            assertThat(node.propose(command).get(30, TimeUnit.SECONDS)).isEmpty();
            assertThat(slowest.get()).isPositive();
            observation.close();
            assertThat(observation.droppedEvents()).isZero();
        }
    }

    @Test
    void thePageShowsThisCode() throws IOException {
        String page = Files.readString(Path.of("../docs/library/observing.md"));
        Matcher example =
                MARKED.matcher(Files.readString(Path.of("src/test/java/io/jangada/examples/ObservingPageTest.java")));
        int found = 0;
        while (example.find()) {
            found++;
            assertThat(page).contains(example.group(2).stripIndent());
        }
        assertThat(found).isEqualTo(1);
    }
}
