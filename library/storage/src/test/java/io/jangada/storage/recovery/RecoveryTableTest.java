package io.jangada.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Salvage;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.StorageRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies each damage in the table of docs/internals/log-recovery.md to a log, and compares the result with the table.
 */
class RecoveryTableTest {
    private static final Path PAGE = Path.of("../../docs/internals/log-recovery.md");
    private static final Pattern FIRST_WORD = Pattern.compile("\\| `?([a-z-]+)");

    private final Path folder;

    RecoveryTableTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void eachRowOfTheTableIsCorrect() throws IOException {
        Map<String, String> results = new TreeMap<>();
        for (DamagedLog.Kind kind : DamagedLog.Kind.values()) {
            for (DamagedLog.Place place : DamagedLog.Place.values()) {
                String name = name(place) + "-" + name(kind);
                results.put(name, outcome(new DamagedLog(folder.resolve(name), kind, place).create(), name));
            }
        }
        assertThat(results).hasSize(36);
        assertThat(rows()).isEqualTo(results);
    }

    private static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static Map<String, String> rows() throws IOException {
        Map<String, String> rows = new TreeMap<>();
        List<List<String>> table = Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.startsWith("| place "))
                .map(line -> FIRST_WORD
                        .matcher(line)
                        .results()
                        .map(cell -> cell.group(1))
                        .toList())
                .toList();
        for (List<String> row : table.subList(1, table.size())) {
            for (int column = 1; column < row.size(); column++) {
                String name = row.get(0) + "-" + table.get(0).get(column);
                assertThat(rows.put(name, row.get(column))).as(name).isNull();
            }
        }
        return rows;
    }

    private static String outcome(DamagedLog damaged, String name) throws IOException {
        LogState state;
        try (SegmentedLog log = damaged.open()) {
            state = log.recovered();
            requireCorrect(log, name);
        } catch (CorruptLogException | StorageRefusedException e) {
            return "refused";
        }
        assertThat(state.hardState()).as(name).isEqualTo(damaged.state());
        try (SegmentedLog log = damaged.open()) {
            assertThat(log.recovered()).as(name + ", opened again").isEqualTo(state);
            requireCorrect(log, name);
        }
        if (state.promised().isNothing()) {
            assertThat(state.lastIndex()).as(name).isEqualTo(DamagedLog.LAST);
            return "same";
        }
        LogPosition last = new LogPosition(DamagedLog.LAST, 2);
        assertThat(state.promised().possible()).as(name).isEqualTo(last);
        if (state.salvage().isEmpty()) {
            return "named";
        }
        assertThat(state.salvage().get(state.salvage().size() - 1).last())
                .as(name)
                .isEqualTo(last);
        assertThat(state.promised().certain().index())
                .as(name)
                .isGreaterThanOrEqualTo(state.salvage().get(0).firstIndex() - 1);
        return "gap";
    }

    /** Requires that all recovered entries have the content that was written. */
    private static void requireCorrect(SegmentedLog log, String name) throws IOException {
        LogState state = log.recovered();
        List<Entry> entries = new ArrayList<>(log.read(state.firstIndex(), state.lastIndex(), Integer.MAX_VALUE));
        assertThat(entries).as(name).isEqualTo(entries(state.firstIndex(), state.lastIndex()));
        for (Salvage part : state.salvage()) {
            assertThat(log.read(part.firstIndex(), part.lastIndex(), Integer.MAX_VALUE))
                    .as(name)
                    .isEqualTo(entries(part.firstIndex(), part.lastIndex()));
        }
    }

    private static List<Entry> entries(long from, long to) {
        return LongStream.rangeClosed(from, to).mapToObj(DamagedLog::entry).toList();
    }
}
