package io.jangada.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.scenario.Scenario;
import org.junit.jupiter.api.Test;

final class LostAppendTest {
    @Test
    void theLeaderRepeatsItsLastAppendWhileReadsReplaceTheHeartbeats() {
        Scenario scenario = new Scenario();
        scenario.run("group 3", "elect 1", "pass 110ms", "propose 1 a", "drop AppendRequest 1->3");
        for (int i = 0; i < 40; i++) {
            scenario.run("read 1", "settle", "pass 20ms");
        }
        assertThat(scenario.run("log 3")).contains("2@1 \"a\"");
    }
}
