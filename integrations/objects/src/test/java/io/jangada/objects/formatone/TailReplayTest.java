package io.jangada.objects.formatone;

import static io.jangada.objects.formatone.OldEntries.box;
import static io.jangada.objects.formatone.OldEntries.logWith;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.objects.FormatOneClasses;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import io.jangada.objects.formatone.OldEntries.Step;
import io.jangada.objects.outcome.ObjectVersion;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.RowMap;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TailReplayTest {
    private static final NewClasses SHELF = FormatOneClasses.of(OldEntries.builder());
    private static final long FIRST_ID = OldEntries.NOW_MILLIS * 1_000;

    private final List<String> notes = new ArrayList<>();

    private ObjectVersion moved(NewClasses classes, OldLog log) throws IOException {
        TailReplay replay = new TailReplay(classes, log);
        OutcomeMachine machine = new OutcomeMachine();
        machine.restore(1, 1, new ByteArrayInputStream(MovingMachine.bytesOf(replay.run(log.tail))));
        notes.addAll(replay.notes);
        return machine.version();
    }

    private static List<String> rows(ObjectVersion version, String table) {
        return version.data().table(table).rows().values().stream()
                .map(row -> new String(row, UTF_8))
                .toList();
    }

    private static OldLog twoBoxes(String kind, String one, String other, String... steps) {
        String boxes = "[\"%s\",\"%s\",%s,\"%s\",%s]".formatted(kind, one, box(1), other, box(2));
        return new OldEntries().steps(steps).appliedTo(logWith(boxes, box(0)));
    }

    @Test
    void aFailedCommandKeepsItsChangesAndARepeatedOneRunsOnce() throws IOException {
        OldEntries tail = new OldEntries().steps("count a", "wrong", "emit one", "emit two");
        tail.entries.add(tail.entries.get(1));
        tail.request("1D" + FIRST_ID).request("1D5");

        ObjectVersion version = moved(SHELF, tail.appliedTo(logWith("[\"MAP\"]", box(0))));

        assertThat(rows(version, ".boxes")).containsExactly(box(1));
        assertThat(rows(version, "state"))
                .containsExactly("{\"boxes\":\"Table of string\",\"first\":" + box(0) + ",\"steps\":4}");
        assertThat(version.events().rows().keySet()).map(RowMap::numberOf).containsExactly(FIRST_ID + 1);
        assertThat(notes).isEmpty();
    }

    @Test
    void commandsFailAboveTheOldLimitOfTheBacklogExceptThoseOfAListener() throws IOException {
        OldLog log = logWith("[\"MAP\"]", box(0));
        byte[] event = ("[\"String\",\"" + "x".repeat(1 << 20) + "\"]").getBytes(UTF_8);
        for (long id = 1; id <= 64; id++) {
            log.base.events.put(id, event);
        }
        new OldEntries()
                .steps("count a")
                .request("1L[\"Step\",{\"key\":\"a\",\"verb\":\"count\"}]")
                .request("1D64")
                .appliedTo(log);

        assertThat(rows(moved(SHELF, log), ".boxes")).containsExactly(box(1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            TREE_MAP; a; b; count 0, first
            MAP     ; a; b; count c, first, prune a
            MAP     ; b; a; count c
            MAP     ; b; a; clear, count c, count d, first
            """)
    void aTailRunsIfNoOrderDiffers(String kind, String one, String other, String steps) throws IOException {
        String[] all = steps.split(", ", -1);
        assertThat(rows(moved(SHELF, twoBoxes(kind, one, other, all)), "state").get(0))
                .endsWith("\"steps\":" + all.length + "}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            MAP        ; b; a; first         ; the order of boxes
            MAP        ; a; b; count 0, first; the order of boxes
            REVERSE_MAP; b; a; first         ; the order of boxes
            TREE_MAP   ; a; b; sweep         ; while it iterates
            TREE_MAP   ; a; b; hash          ; stores a java.util.HashMap
            TREE_MAP   ; a; b; long          ; Cannot store a key
            TREE_MAP   ; a; b; fatal         ; LinkageError
            """)
    void aTailThatCouldDifferIsRefused(String kind, String one, String other, String steps, String reason) {
        assertThatThrownBy(() -> moved(SHELF, twoBoxes(kind, one, other, steps.split(", ", -1))))
                .hasMessageContainingAll("command Step in entry", reason, "under release 0.7.0");
    }

    @Test
    void anUnregisteredCommandOrEventOrNewClassesInTheTailAreRefused() {
        Replicated.Builder<?> bare = Replicated.transactional(OldEntries.Shelf::new);
        assertThatThrownBy(() -> moved(FormatOneClasses.of(bare), twoBoxes("MAP", "a", "b", "count a")))
                .hasMessageContainingAll("does not know the Command Step", "0.7.0");
        assertThatThrownBy(
                        () -> moved(FormatOneClasses.of(bare.commands(Step.class)), twoBoxes("MAP", "a", "b", "emit")))
                .hasMessageContainingAll("no registered event", "0.7.0");
        OldEntries tail = new OldEntries().steps("count a").request("1S" + OldEntries.SCHEMA + "\nevent Long");
        assertThatThrownBy(() -> moved(SHELF, tail.appliedTo(logWith("[\"MAP\"]", box(0)))))
                .hasMessageContainingAll("enables new classes", "0.7.0");
    }

    /** The values 0 to 2 are the bytes, the notes and the first box. */
    private static OldLog sharedBox(String... steps) {
        return new OldEntries()
                .steps(steps)
                .appliedTo(logWith("[\"MAP\",\"a\"," + box(2) + ",\"b\",2,\"c\"," + box(7) + "]", "2"));
    }

    @Test
    void anObjectInSeveralPlacesBecomesCopiesUnlessTheTailChangesIt() throws IOException {
        assertThat(rows(moved(SHELF, sharedBox("count c")), ".boxes")).containsExactly(box(2), box(2), box(8));
        assertThat(notes).singleElement().asString().contains("[Shelf, Shelf.boxes[a], Shelf.boxes[b]]");
        assertThatThrownBy(() -> moved(SHELF, sharedBox("count b")))
                .hasMessageContainingAll("Shelf.boxes[b]", "another place", "0.7.0");
        assertThatThrownBy(() -> moved(SHELF, sharedBox("share d", "count d")))
                .hasMessageContainingAll("another place", "0.7.0");
    }

    @Test
    void anObjectThatOnlyTheTailSharesStaysOneUntilItsEnd() throws IOException {
        ObjectVersion version = moved(SHELF, twoBoxes("MAP", "a", "b", "share c", "share d", "count c"));

        assertThat(rows(version, ".boxes")).containsExactly(box(1), box(2), box(1), box(1));
        assertThat(notes).singleElement().asString().contains("Shelf.boxes[d]");
    }

    sealed interface Slot<T> {}

    record Full<T>(T content, int size) implements Slot<T> {}

    record Racks(Map<Long, Slot<int[]>> slots, Optional<int[]> spare) {}

    @Test
    void referencesAreResolvedInsideGenericAndSealedTypes() throws IOException {
        OldLog log = new OldLog();
        log.base.schema = """
                Full<int[]>.content: int[]
                Full<int[]>.size: int
                Racks.slots: List<Slot<int[]>>
                Racks.spare: Optional<int[]>
                Slot<int[]> Full
                class Full<int[]>
                class Racks
                state Racks""";
        log.base.state = """
                {"slots":["LIST",["Full",{"content":[0],"size":0}],["Full",{"content":[1],"size":1}],["Full",3]],
                "spare":["OPTIONAL",2]}""".getBytes(UTF_8);

        ObjectVersion version = moved(
                FormatOneClasses.of(Replicated.transactional(() -> new Racks(new Table<>(), Optional.empty()))), log);

        String second = "[\"Full\",{\"content\":[1],\"size\":1}]";
        assertThat(rows(version, ".slots")).containsExactly("[\"Full\",{\"content\":[0],\"size\":0}]", second, second);
        assertThat(rows(version, "state").get(0)).endsWith("[\"OPTIONAL\",[1]]}");
    }

    record Crate(int count) {}

    record Store(Map<String, Crate> boxes, long steps) {}

    @Test
    void aFieldThatTheClassesLackNeedsItsNameUnlessItIsEmpty() throws IOException {
        Replicated.Builder<?> builder = Replicated.transactional(() -> new Store(new Table<>(), 0));
        String boxes = "[\"MAP\",\"a\"," + box(3) + "]";
        String filled = boxes.replace("\"\"", "\"AQ==\"");
        assertThatThrownBy(() -> moved(FormatOneClasses.of(builder), logWith(boxes, box(0))))
                .hasMessageContainingAll("Shelf.first", "discardFields");
        assertThatThrownBy(() -> moved(FormatOneClasses.of(builder, "Store.first"), logWith(filled, "null")))
                .hasMessageContaining("Box.bytes");

        ObjectVersion version = moved(FormatOneClasses.of(builder, "Crate.bytes"), logWith(filled, "null"));

        assertThat(rows(version, ".boxes")).containsExactly("{\"count\":3}");
        assertThat(notes).hasSize(3).anyMatch(note -> note.contains("Box.notes"));
    }

    @Test
    void aFieldThatOnlyTheTailHasSetIsNotDroppedSilently() throws IOException {
        OldLog log = new OldEntries()
                .request("1S" + OldEntries.SCHEMA + "\nBox.label: String")
                .steps("count a")
                .appliedTo(new OldLog());

        assertThatThrownBy(() -> moved(SHELF, log)).hasMessageContainingAll("Box.label", "0.7.0");
        assertThat(rows(moved(FormatOneClasses.of(OldEntries.builder(), "Box.label"), log), ".boxes"))
                .containsExactly(box(1));
    }

    record Tagged(int count, boolean listed) {}

    record TaggedStore(Map<String, Tagged> boxes, long steps) {}

    @Test
    void anAddedFieldNeedsAValueAndGetsIt() throws IOException {
        Replicated.Builder<?> builder = Replicated.transactional(() -> new TaggedStore(new Table<>(), 0));
        OldLog log = logWith("[\"MAP\",\"a\"," + box(3) + "]", "null");
        assertThatThrownBy(() -> moved(FormatOneClasses.of(builder), log))
                .hasMessageContaining(".added(\"Tagged.listed\", VALUE)");

        ObjectVersion version = moved(FormatOneClasses.of(builder.added("Tagged.listed", true)), log);

        assertThat(rows(version, ".boxes")).containsExactly("{\"count\":3,\"listed\":true}");
    }

    @Test
    void aMigrationIsRefusedBecauseItWouldConvertTheResultsOfTheTailToo() {
        Replicated.Builder<?> later = OldEntries.builder()
                .migration("dozens", m -> m.convert("Box.count", Integer.class, count -> 12 * count));

        assertThatThrownBy(() -> moved(FormatOneClasses.of(later), twoBoxes("MAP", "a", "b", "count a")))
                .hasMessageContainingAll("[dozens]", "convertBackup");
    }

    record Offer(String price) {}

    @Test
    void aDoubleDoesNotBecomeAString() {
        OldLog log = new OldLog();
        log.base.schema = "Offer.price: double\nclass Offer\nstate Offer";
        log.base.state = "{\"price\":\"0x1.8p0\"}".getBytes(UTF_8);

        assertThatThrownBy(() -> moved(FormatOneClasses.of(Replicated.transactional(() -> new Offer(""))), log))
                .hasMessageContainingAll("Offer.price", "String", "with which it was written");
    }

    @Test
    void aStateAboveItsLimitIsNotMoved() throws IOException {
        OldLog log = twoBoxes("MAP", "a", "b");
        long bytes = moved(SHELF, log).data().bytes();

        assertThatThrownBy(() -> moved(FormatOneClasses.of(OldEntries.builder().maxStateBytes(bytes)), log))
                .hasMessageContainingAll(bytes + " bytes", "maxStateBytes");
        assertThat(rows(moved(FormatOneClasses.of(OldEntries.builder().maxStateBytes(2 * bytes)), log), ".boxes"))
                .hasSize(2);
    }
}
