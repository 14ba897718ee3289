package io.jangada.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.etcd.admin.Archive;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.rpc.StatusResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the table of {@code jangada status}. */
class StatusTableTest {
    @Test
    void blamesTheStoreForALateArchiveOnlyIfThereIsALeader() {
        StateResponse.Builder state =
                StateResponse.newBuilder().setArchive(Archive.newBuilder().setLate(true));

        assertThat(StatusTable.archive(List.of(state.build())).get(1))
                .contains("has no leader")
                .doesNotContain("slow");
        assertThat(StatusTable.archive(List.of(state.setLeader(1).build())).get(1))
                .contains("the store is slow");
    }

    @Test
    void aFullIndexIsShownInEachRowAndItsRemedyOnce() {
        StatusResponse answer = StatusResponse.newBuilder()
                .addErrors("memberID:10 alarm:NOSPACE Compact")
                .addErrors("memberID:11 alarm:NOSPACE Compact")
                .build();
        StateResponse state = StateResponse.newBuilder()
                .setIndexBytes(101)
                .setIndexLimitBytes(100)
                .build();
        assertThat(StatusTable.endpoints(List.of("a"), Map.of("a", answer), Map.of("a", state), Map.of())
                        .lines())
                .last()
                .asString()
                .contains("101 % full")
                .endsWith(" alarm:NOSPACE");
        assertThat(StatusTable.alarms(List.of(answer, answer), state))
                .containsExactly("", "alarm:NOSPACE of a, b: Compact");
    }
}
