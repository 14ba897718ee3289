package io.jangada.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.config.Limits;
import io.jangada.core.config.SnapshotLimits;
import org.junit.jupiter.api.Test;

final class NamedLimitsTest {
    @Test
    void eachMethodSetsItsOwnValue() {
        assertThat(Limits.DEFAULT
                        .withMaxCommandBytes(101)
                        .withMaxAppendBytes(102)
                        .withMaxInflightAppends(103)
                        .withMaxInflightBytes(104)
                        .withMaxUncommittedBytes(105)
                        .withMaxTailBytes(106)
                        .withMaxPendingReads(107))
                .isEqualTo(new Limits(101, 102, 103, 104, 105, 106, 107));
        assertThat(SnapshotLimits.DEFAULT
                        .withTrailingEntries(101)
                        .withMaxChunkBytes(102)
                        .withBytesPerSecond(103))
                .isEqualTo(new SnapshotLimits(101, 102, 103));
    }
}
