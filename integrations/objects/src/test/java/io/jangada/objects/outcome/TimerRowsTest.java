package io.jangada.objects.outcome;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.objects.json.BindingScope;
import io.jangada.objects.outcome.CommandEffect.Harm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

final class TimerRowsTest {
    private static final byte[] JSON = "[\"Tick\",{}]".getBytes(UTF_8);

    private static TableSet withTimer(byte[] json, ObjectNode notes) {
        return TableSet.EMPTY.with(TimerRows.schedule(TableSet.EMPTY, "tick", 0, 0, TimerRows.request(json, notes)));
    }

    private static byte[] rowAfter(TableSet data, Harm harm) {
        CommandEffect failure = CommandEffect.rejected("}\n{").harming(harm);
        CommandEffect effect = requireNonNull(PendingWork.firstTimer(data)).completed(failure, data, 0);
        return requireNonNull(
                data.with(effect.changes).table(TimerRows.BY_NAME).rows().get("tick"));
    }

    /** Release 0.7.0 reads the first value with a default mapper, and runs it only if it has two items. */
    private static int itemsForTheLastRelease(byte[] row) throws IOException {
        byte[] request = TimerRows.requestOf(row);
        return BindingScope.TREES.readTree(request, 2, request.length - 2).size();
    }

    @Test
    void theLastReleaseRunsAFailedCommandAndRejectsARepeatingOne() throws IOException {
        ObjectNode notes = BindingScope.TREES.createObjectNode();
        byte[] failed = rowAfter(withTimer(JSON, notes), Harm.NONE);
        byte[] repeating = rowAfter(withTimer(JSON, notes.put(TimerRows.NAME, "tick")), Harm.NONE);

        assertThat(itemsForTheLastRelease(failed)).isEqualTo(2);
        assertThat(itemsForTheLastRelease(repeating)).isEqualTo(3);
        assertThat(List.of(failed, repeating)).allSatisfy(row -> {
            assertThat(TimerRows.jsonOf(row)).isEqualTo(JSON);
            assertThat(TimerRows.notesOf(TimerRows.withJson(row, JSON)))
                    .isEqualTo(TimerRows.notesOf(row).without(TimerRows.ERROR));
            assertThat(TimerRows.notesOf(row).path(TimerRows.ERROR).asString(""))
                    .endsWith("}\n{");
        });
    }

    @Test
    void anErrorThatMayNotFitIsOnlyCounted() {
        ObjectNode none = BindingScope.TREES.createObjectNode();
        TableSet large = withTimer(("[\"Tick\",\"" + "x".repeat(5_000) + "\"]").getBytes(UTF_8), none);
        byte[] limit = ByteBuffer.allocate(16).putLong(400).putLong(100).array();
        TableSet full = withTimer(JSON, none).with(List.of(new TableSet.Change(StateLimit.TABLE, "", limit)));

        assertThat(List.of(rowAfter(large, Harm.MAY_STALL), rowAfter(full, Harm.NONE)))
                .map(row -> TimerRows.notesOf(row).toString())
                .containsOnly("{\"failures\":1}");
    }
}
