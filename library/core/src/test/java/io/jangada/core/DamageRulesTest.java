package io.jangada.core;

import static io.jangada.core.Core.A;
import static io.jangada.core.Core.ME;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Recovered;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.model.Salvage;
import io.jangada.core.model.TermStart;
import io.jangada.core.step.WriteBatch.SalvageFate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single rules for a damaged log in term 6. Entries 1@1 and 2@1 are intact, and a gap follows them. */
class DamageRulesTest {
    private static final HardState TERM = new HardState(6, NodeId.NONE);
    private static final LogPosition END = new LogPosition(7, 5);
    private static final Promised PROMISED = new Promised(END, END);
    private static final List<Salvage> AFTER_GAP =
            List.of(new Salvage(5, 7, List.of(new TermStart(5, 4), new TermStart(7, 5)), List.of()));

    private static LogState log(Promised promised, List<Salvage> salvage) {
        return new LogState(TERM, 1, 2, 0, List.of(new TermStart(1, 1)), List.of(), promised, salvage);
    }

    private static LogPosition acknowledged(Recovered recovered) {
        return Core.recovered(recovered).raft.status().damage().promised().certain();
    }

    @Test
    void aLostAppliedEntryCountsWithItsTermOrTheHighestPossibleOne() {
        LogState withGap = log(Promised.NOTHING, AFTER_GAP);
        assertThat(acknowledged(new Recovered(withGap, null, 9, 5))).isEqualTo(new LogPosition(9, 5));
        assertThat(acknowledged(new Recovered(withGap, 6))).isEqualTo(new LogPosition(6, 4));
        assertThat(acknowledged(new Recovered(withGap, 4))).isEqualTo(new LogPosition(4, 5));
        assertThat(acknowledged(new Recovered(withGap, 9))).isEqualTo(new LogPosition(9, 6));
        LogState withoutEnd = log(new Promised(new LogPosition(0, 0), END), List.of());
        assertThat(acknowledged(new Recovered(withoutEnd, 7))).isEqualTo(END);
    }

    @Test
    void aLogWithoutItsSnapshotCountsAsAcknowledged() {
        assertThat(acknowledged(new Recovered(new LogState(TERM, 11, 10, 3, List.of(), List.of()), 0)))
                .isEqualTo(new LogPosition(10, 3));
        assertThat(acknowledged(
                        new Recovered(new LogState(TERM, 11, 11, 3, List.of(new TermStart(11, 4)), List.of()), 0)))
                .isEqualTo(new LogPosition(11, 4));
    }

    private static Core withSnapshot(long index, long term, long applied) {
        return Core.recovered(new Recovered(log(PROMISED, AFTER_GAP), Core.snapshot(index, term), applied));
    }

    private static SalvageFate fateOf(Core core) {
        return requireNonNull(core.tick().write()).salvage();
    }

    @Test
    void entriesAfterTheGapContinueOnlyASnapshotOfTheirHistory() {
        assertThat(withSnapshot(2, 3, 2).raft.status().damage().lastMissing()).isNotEqualTo(4);
        assertThat(fateOf(withSnapshot(4, 5, 4))).isEqualTo(SalvageFate.DROP);
        assertThat(withSnapshot(4, 5, 4).raft.status().lastIndex()).isEqualTo(4);
        assertThat(withSnapshot(6, 4, 7).raft.status().commitIndex()).isEqualTo(7);
    }

    @Test
    void theRemainsOfAnUnfinishedWriteAreRemoved() {
        assertThat(fateOf(Core.recovered(new Recovered(log(Promised.NOTHING, AFTER_GAP), 0))))
                .isEqualTo(SalvageFate.DROP);
    }

    private static Core withoutEnd() {
        Core core = Core.recovered(new Recovered(log(PROMISED, List.of()), 0));
        core.tick();
        core.sync();
        return core;
    }

    @Test
    void aTruncationAndASnapshotStoreTheAcknowledgedPositionAgain() {
        Effects truncation = withoutEnd().receive(Core.append(6, 1, 1, 0, Core.command(2, 2)));
        assertThat(requireNonNull(truncation.write()).promised()).isEqualTo(PROMISED);
        SnapshotRequest request = new SnapshotRequest(A, ME, 6, Core.snapshot(3, 2), 100, new byte[0]);
        Effects reset = withoutEnd().step(new Event.ChunkStaged(request, SnapshotOutcome.INSTALLED, 100));
        assertThat(requireNonNull(reset.write()).promised()).isEqualTo(PROMISED);
    }

    /** The requester has entry 9@4, so the two logs share the entries up to 6@4. */
    private static List<Entry> responseTo(Entry... read) {
        Core core = Core.recovered(new Recovered(log(PROMISED, AFTER_GAP), 0));
        LogPosition successor = new LogPosition(9, 4);
        Effects.RepairRead wanted = core.receive(
                        new RepairRequest(A, ME, 6, new LogPosition(4, 4), 8, successor, successor))
                .repairReads()
                .get(0);
        assertThat(wanted.toIndex()).isEqualTo(6);
        Effects effects = core.step(new Event.ReadForRepair(wanted, List.of(read)));
        return ((RepairResponse) effects.promises().get(0).message()).entries();
    }

    @Test
    void aRepairHasOnlyEntriesThatBothLogsStillShare() {
        assertThat(responseTo(Core.command(5, 4), Core.command(6, 4))).hasSize(2);
        assertThat(responseTo(Core.command(5, 3))).isEmpty();
        assertThat(responseTo(Core.command(5, 4), Core.command(6, 4), Core.command(7, 5)))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"10, 10", "12, 10", "12, 11", "12, 12"})
    void aReplacedSnapshotEndsTheDamageWithoutFurtherEntries(long lastIndex, long snapshotIndex) {
        List<TermStart> terms = lastIndex == 10 ? List.of() : List.of(new TermStart(11, 3));
        Core core = Core.recovered(new Recovered(new LogState(TERM, 11, lastIndex, 3, terms, List.of()), 0));
        SnapshotRequest request = new SnapshotRequest(A, ME, 6, Core.snapshot(snapshotIndex, 3), 100, new byte[0]);
        core.step(new Event.ChunkStaged(request, SnapshotOutcome.INSTALLED, 100));
        core.sync();
        assertThat(core.raft.status().damage().isNone()).isTrue();
    }
}
