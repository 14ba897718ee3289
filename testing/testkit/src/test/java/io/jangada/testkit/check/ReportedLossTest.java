package io.jangada.testkit.check;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.model.TermStart;
import io.jangada.core.step.WriteBatch;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node has lost the entries 2 to 4 and fetched them again. It crashes before these writes are durable. */
class ReportedLossTest {
    private static final HardState TERM_TWO = new HardState(2, NodeId.NONE);
    private static final LogPosition LOST = new LogPosition(4, 1);
    private static final LogPosition NEW_END = new LogPosition(4, 2);

    private final LogMirror disk = new LogMirror(NodeId.of(1));

    @BeforeEach
    void loseAndFetchEntries() {
        disk.write(new WriteBatch(1, TERM_TWO, WriteBatch.KEEP_ALL, entries(1, 4, 1)));
        disk.sync();
        restartWith(1, new Promised(LOST, LOST));
        disk.write(new WriteBatch(1, null, WriteBatch.KEEP_ALL, entries(2, 4, 1)));
    }

    @Test
    void theNodeMustReportTheLossAgain() {
        assertThatThrownBy(() -> restartWith(3, possibly(LOST))).hasMessageContaining("no longer reports");
    }

    @Test
    void theNodeMayForgetEntriesThatALeaderHasReplaced() {
        disk.write(new WriteBatch(2, null, 3, entries(4, 4, 2)));

        assertThatCode(() -> restartWith(3, possibly(NEW_END))).doesNotThrowAnyException();
    }

    @Test
    void theNodeMustReportEntriesThatTheLeaderHasKept() {
        disk.write(new WriteBatch(2, null, 3, entries(4, 4, 2)));

        assertThatThrownBy(() -> restartWith(2, possibly(NEW_END))).hasMessageContaining("no longer reports");
    }

    private void restartWith(long last, Promised promised) {
        LogState state =
                new LogState(TERM_TWO, 1, last, 0, List.of(new TermStart(1, 1)), List.of(), promised, List.of());
        disk.recovered(state, entries(1, last, 1), new CommittedLedger());
    }

    private static Promised possibly(LogPosition position) {
        return new Promised(Promised.NOTHING.certain(), position);
    }

    private static List<Entry> entries(long first, long last, long term) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> Entry.command(index, term, new byte[] {(byte) index}))
                .toList();
    }
}
