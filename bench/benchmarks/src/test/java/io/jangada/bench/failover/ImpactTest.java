package io.jangada.bench.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.failover.FollowerClients.Call;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ImpactTest {
    private static final long MS = 1_000_000;

    @Test
    void eagerClientsEndTheGapAndPatientOnesGiveTheOtherFigures() {
        List<Call> calls = List.of(
                new Call(true, false, 0, 90 * MS),
                new Call(true, true, 95 * MS, 105 * MS),
                new Call(true, false, 110 * MS, 7_110 * MS),
                new Call(true, true, 110 * MS, 5_110 * MS),
                new Call(false, false, 110 * MS, 410 * MS),
                new Call(false, true, 420 * MS, 605 * MS));

        assertThat(Impact.of(calls, 100 * MS, 200 * MS, 300 * MS)).isEqualTo(new Impact(500, 7_000, 6_000, 1));
    }
}
