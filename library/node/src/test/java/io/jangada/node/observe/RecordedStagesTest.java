package io.jangada.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.config.Options;
import io.jangada.core.model.NodeId;
import io.jangada.node.Group;
import io.jangada.node.LocalNode;
import io.jangada.node.SnapshotPolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recording of JFR has an event for each stage that takes longer than the threshold. */
class RecordedStagesTest {
    private final Group group = new Group(new Group.Setup(1, Options.DEFAULT, SnapshotPolicy.ON_REQUEST));

    private List<RecordedEvent> record(Path file, Duration threshold) throws IOException {
        LocalNode<String> node = group.node(1);
        try (Recording recording = new Recording()) {
            for (Class<? extends jdk.jfr.Event> type :
                    List.of(CommandBatchEvent.class, LogWriteEvent.class, ApplyBatchEvent.class)) {
                recording.enable(type).withThreshold(threshold);
            }
            recording.start();
            CompletableFuture<String> done = node.propose(Group.bytes("a"));
            group.nowNanos += 3 * Group.MILLISECOND;
            group.settle();
            assertThat(done).isCompleted();
            recording.stop();
            recording.dump(file);
        }
        return RecordingFile.readAllEvents(file);
    }

    @Test
    void eachStageIsRecorded(@TempDir Path folder) throws IOException {
        group.elect();
        List<RecordedEvent> events = record(folder.resolve("all.jfr"), Duration.ZERO);
        assertThat(events)
                .extracting(event -> event.getEventType().getName())
                .containsExactlyInAnyOrder("io.jangada.CommandBatch", "io.jangada.LogWrite", "io.jangada.ApplyBatch");
        for (RecordedEvent event : events) {
            if (event.hasField("commands")) {
                assertThat(event.getInt("commands")).isEqualTo(1);
                assertThat(event.getDuration("queueTime")).isEqualTo(Duration.ofMillis(3));
                assertThat(event.getDuration()).isPositive();
            } else {
                assertThat(event.getLong("entries")).isEqualTo(1);
            }
        }
        assertThat(record(folder.resolve("slow.jfr"), Duration.ofDays(1))).isEmpty();
        assertThat(group.machine(NodeId.of(1)).applied).hasSize(2);
    }
}
