package io.jangada.kv.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares an index with many keys, and so with deep trees, with a list of its events. */
class IndexTest {
    private static final int KEYS = 3_000;
    private static final int REVISIONS = 400;

    private final List<Row> events = new ArrayList<>();
    private Index index = new Index();
    private long compacted = 1;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void countsVersionsAndEventsAreThoseOfTheList(long seed) {
        Random random = new Random(seed);
        Index old = index;
        List<Row> inOld = List.of();
        for (long revision = 2; revision < REVISIONS; revision++) {
            index = index.copy();
            change(random, revision);
            if (random.nextInt(60) == 0) {
                compacted += random.nextInt((int) (revision - compacted));
            }
            index.removeBefore(compacted, 500);
            if (revision % 10 == 0) {
                assertThat(all(old.versions(KeyRange.ALL, Moment.NOW)))
                        .as("an earlier copy")
                        .isEqualTo(inOld);
                old = index;
                inOld = versions(KeyRange.ALL, Moment.NOW);
                check(random, revision);
            }
        }
    }

    private void change(Random random, long revision) {
        int sub = 0;
        if (random.nextInt(25) == 0) {
            for (Row row : versions(range(random), Moment.NOW)) {
                add(Row.deletion(row.key().array(), revision, sub++));
            }
        }
        for (int count = sub + random.nextInt(60); sub < count; sub++) {
            Bytes key = key(random.nextInt(KEYS));
            Row old = index.get(key, Moment.NOW);
            long create = old == null ? revision : old.create();
            long version = old == null ? 1 : old.version() + 1;
            add(Row.version(key.array(), new Row.Place(revision, sub, sub), create, version, random.nextInt(3) - 1, 0));
        }
    }

    private void add(Row row) {
        events.add(row);
        index.add(row);
    }

    private void check(Random random, long revision) {
        long lease = random.nextBoolean() ? 1 : -1;
        assertThat(all(index.ofLease(lease)))
                .isEqualTo(versions(KeyRange.ALL, Moment.NOW).stream()
                        .filter(row -> row.lease() == lease)
                        .toList());
        Moment moment = new Moment(compacted + 1 + random.nextInt((int) (revision - compacted + 1)), random.nextInt(9));
        for (int i = 0; i < 4; i++) {
            KeyRange range = range(random);
            List<Row> expected = versions(range, moment);
            assertThat(all(index.versions(range, moment))).isEqualTo(expected);
            assertThat(index.count(range, moment)).isEqualTo(expected.size());
            assertThat(index.count(range, Moment.NOW))
                    .isEqualTo(versions(range, Moment.NOW).size());
            assertThat(allEvents(range, moment, 1 + random.nextInt(300)))
                    .isEqualTo(events.stream()
                            .filter(row -> !moment.follows(row) && range.contains(row.key()))
                            .toList());
        }
    }

    private List<Row> allEvents(KeyRange range, Moment from, int limit) {
        List<Row> found = new ArrayList<>();
        List<Row> some = EventSearch.next(index, range, from, limit);
        while (!some.isEmpty()) {
            found.addAll(some);
            Row last = some.get(some.size() - 1);
            some = EventSearch.next(index, range, new Moment(last.mod(), last.sub() + 1), limit);
        }
        return found;
    }

    private List<Row> versions(KeyRange range, Moment moment) {
        Map<Bytes, Row> newest = new TreeMap<>();
        for (Row row : events) {
            if (moment.follows(row) && range.contains(row.key())) {
                newest.put(row.key(), row);
            }
        }
        return newest.values().stream().filter(row -> !row.isDeletion()).toList();
    }

    private static List<Row> all(RowCursor cursor) {
        List<Row> rows = new ArrayList<>();
        for (Row row = cursor.next(); row != null; row = cursor.next()) {
            rows.add(row);
        }
        return rows;
    }

    private static KeyRange range(Random random) {
        int first = random.nextInt(KEYS);
        int length = random.nextInt(1 + (KEYS >> random.nextInt(10)));
        return KeyRange.of(key(first), length == 0 ? Bytes.EMPTY : key(first + length));
    }

    private static Bytes key(int number) {
        return Bytes.of(Integer.toString(10_000 + number));
    }
}
