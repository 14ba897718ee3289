package io.jangada.core;

import static io.jangada.core.Core.A;
import static io.jangada.core.Core.ME;
import static io.jangada.core.Core.append;
import static io.jangada.core.Core.command;
import static io.jangada.core.Core.expectNothing;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.model.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower has committed 1@1 2@1 3@4, and meets a leader with another history. */
class ContradictingLeaderTest {
    private static final Entry OTHER = Entry.command(3, 4, new byte[] {99});

    private final Core core = Core.following();

    ContradictingLeaderTest() {
        core.receive(append(4, 3, 4, 3));
    }

    private void expectStop(Effects effects, String evidence) {
        assertThat(effects.stop())
                .contains("its history differs", "The leader 2 " + evidence, "Keep this node's folder");
        expectNothing(core.receive(new HeartbeatRequest(A, ME, 9, 1, 0)));
    }

    @Test
    void stopsAtACommittedEntryOfAnotherTerm() {
        expectStop(core.receive(append(5, 2, 1, 3, Entry.noOp(3, 5))), "has committed entry 3 of term 5");
    }

    @Test
    void stopsAtACommittedPreviousEntryOfAnotherTerm() {
        expectStop(core.receive(append(5, 3, 5, 3)), "has committed entry 3 of term 5");
    }

    @Test
    void stopsAlsoIfItHasCompactedTheEntry() {
        core.step(new Event.SnapshotTaken(Core.snapshot(3, 4), 3));
        expectStop(core.receive(append(5, 1, 1, 2, Entry.noOp(2, 5))), "has committed entry 2 of term 5");
    }

    /** A read can be confirmed before the first append arrives. */
    @Test
    void stopsInsteadOfServingARead() {
        core.receive(new HeartbeatRequest(A, ME, 5, 1, 0));
        Effects confirmed = core.receive(new ReadIndexResponse(A, ME, 5, 7, true, 3));
        assertThat(confirmed.readReady()).isEmpty();
        expectStop(confirmed, "has committed entry 3 of term 5");
    }

    /** The leader may be deposed, if this node has lost the term in which entry 3 was committed. */
    @Test
    void ignoresAnUncommittedEntryOfAnotherTerm() {
        Effects effects = core.receive(append(5, 2, 1, 2, Entry.noOp(3, 5)));
        assertThat(effects.stop()).isNull();
        assertThat(effects.promises()).isEmpty();
        assertThat(effects.warnings()).singleElement().asString().contains("contradict committed ones");
        assertThat(core.raft.status().lastIndex()).isEqualTo(3);
    }

    /** A member that was put back has voted twice in term 4. */
    @Test
    void stopsAtAnotherEntryOfTheSameTermOnItsDisk() {
        Effects.Load load = core.receive(append(4, 2, 1, 0, OTHER)).loads().get(0);
        assertThat(List.of(load.fromIndex(), load.toIndex())).containsOnly(3L);
        expectStop(core.step(new Event.Loaded(load, List.of(command(3, 4)))), "has another entry 3 of term 4");
    }

    @Test
    void stopsAtAnotherEntryOfTheSameTermInItsMemory() {
        core.receive(append(4, 3, 4, 3, command(4, 4)));
        expectStop(core.receive(append(4, 3, 4, 0, Entry.noOp(4, 4))), "has another entry 4 of term 4");
    }

    @Test
    void repeatedEntriesAreNoContradiction() {
        Effects.Load load =
                core.receive(append(4, 2, 1, 3, command(3, 4))).loads().get(0);
        assertThat(core.step(new Event.Loaded(load, List.of(command(3, 4)))).stop())
                .isNull();
        core.receive(append(4, 3, 4, 3, command(4, 4)));
        assertThat(core.receive(append(4, 3, 4, 4, command(4, 4))).stop()).isNull();
    }
}
