package io.jangada.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import org.junit.jupiter.api.Test;

class LogTailTest {
    private static final byte[] COMMAND = new byte[1 << 20];

    private final LogTail tail = new LogTail();

    private void add(long from, long to) {
        for (long index = from; index <= to; index++) {
            tail.add(new Entry(index, 1, EntryType.COMMAND, COMMAND));
        }
    }

    @Test
    void smallTailsStay() {
        add(5_001, 5_200);
        assertThat(tail.largeBefore()).isZero();
    }

    /** The entries after the result have between 256 and 272 MiB. */
    @Test
    void ofLargeEntriesOnlyTheNewestStay() {
        add(5_001, 6_000);
        assertThat(tail.largeBefore()).isBetween(6_000L - 272, 6_000L - 255);
        add(6_001, 6_100);
        assertThat(tail.largeBefore()).isBetween(6_100L - 272, 6_100L - 255);
        assertThat(tail.largeBefore()).isZero();
    }
}
