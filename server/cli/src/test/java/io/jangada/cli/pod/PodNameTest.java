package io.jangada.cli.pod;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which members a pod may remove. The script {@code .ci/installation} tests running pods. */
final class PodNameTest {

    @ParameterizedTest
    @CsvSource({
        "store-1-3, 3, true",
        "store-1-10, 3, true",
        "store-1-2, 3, false",
        "store-1-2, 0, false",
        "store-1-03, 3, false",
        "store-1-99999999999, 3, false",
        "store-7, 3, false",
        "store-1-1-7, 3, false",
        "'', 3, false"
    })
    void onlyHigherPodsOfTheSameRunningSetAreSurplus(String member, int replicas, boolean surplus) {
        assertThat(PodName.parse("store-1-0").orElseThrow().isSurplus(member, replicas))
                .isEqualTo(surplus);
    }
}
