package io.jangada.coordination.state;

import static java.util.Objects.requireNonNull;

import io.jangada.api.Timers;
import io.jangada.coordination.state.GroupAnswer.Row;
import io.jangada.coordination.state.GroupAnswer.Status;
import io.jangada.coordination.state.GroupRequest.Put;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The maps. An entry is the command that has set it, without its condition. A map exists while it has entries. */
final class MapTable {
    private static final Comparator<Put> BY_KEY = Comparator.comparing(Put::map).thenComparing(Put::key);

    private static final class Entries {
        final Map<String, Put> byKey = new TreeMap<>();
        long chars;
    }

    private final Map<String, Entries> maps = new TreeMap<>();
    private final Map<Long, Set<Put>> byOwner = new TreeMap<>();
    private final NavigableSet<Put> byTime =
            new TreeSet<>(Comparator.comparingLong(Put::untilMillis).thenComparing(BY_KEY));
    private final transient Consumer<Put> onChange;
    private long allChars;

    MapTable(Consumer<Put> onChange) {
        this.onChange = onChange;
    }

    static long chars(@Nullable Put entry) {
        if (entry == null) {
            return 0;
        }
        String value = entry.value();
        return (long) StateLimits.ENTRY_CHARS + entry.key().length() + (value == null ? 0 : value.length());
    }

    private @Nullable Put find(String map, String key) {
        Entries entries = maps.get(map);
        return entries == null ? null : entries.byKey.get(key);
    }

    @Nullable
    String value(String map, String key) {
        Put entry = find(map, key);
        return entry == null ? null : entry.value();
    }

    GroupAnswer put(Put put) {
        Put old = find(put.map(), put.key());
        String previous = old == null ? null : old.value();
        if (put.compares() && !Objects.equals(previous, put.expected())) {
            return GroupAnswer.of(Status.REFUSED, previous);
        }
        String problem = put.value() == null ? null : problem(put.map(), chars(put) - chars(old));
        if (problem != null) {
            return GroupAnswer.rejected("Cannot put " + put.key() + " into the map " + put.map() + ": " + problem
                    + ". Remove entries, or keep large data elsewhere");
        }
        if (old != null) {
            remove(old);
        }
        Put entry = new Put(put.map(), put.key(), false, null, put.value(), put.owner(), put.untilMillis());
        if (put.value() != null) {
            add(entry);
        }
        if (!Objects.equals(previous, put.value())) {
            onChange.accept(entry);
        }
        return GroupAnswer.of(Status.DONE, previous);
    }

    private @Nullable String problem(String map, long growth) {
        Entries entries = maps.get(map);
        if (entries != null && entries.chars + growth > StateLimits.MAP_CHARS) {
            return "the map would exceed its limit of " + StateLimits.MAP_CHARS + " characters";
        } else if (allChars + growth > StateLimits.ALL_MAPS_CHARS) {
            return "all maps would exceed their limit of " + StateLimits.ALL_MAPS_CHARS + " characters";
        }
        return null;
    }

    private void add(Put entry) {
        Entries entries = maps.computeIfAbsent(entry.map(), name -> new Entries());
        entries.byKey.put(entry.key(), entry);
        entries.chars += chars(entry);
        allChars += chars(entry);
        if (entry.owner() != 0) {
            byOwner.computeIfAbsent(entry.owner(), id -> new TreeSet<>(BY_KEY)).add(entry);
        }
        if (entry.untilMillis() != Timers.NEVER) {
            byTime.add(entry);
        }
    }

    private void remove(Put entry) {
        Entries entries = requireNonNull(maps.get(entry.map()));
        entries.byKey.remove(entry.key());
        entries.chars -= chars(entry);
        allChars -= chars(entry);
        if (entries.byKey.isEmpty()) {
            maps.remove(entry.map());
        }
        byOwner.computeIfPresent(entry.owner(), (id, owned) -> owned.remove(entry) && owned.isEmpty() ? null : owned);
        byTime.remove(entry);
    }

    private void end(Put entry) {
        put(new Put(entry.map(), entry.key(), false, null, null, 0, Timers.NEVER));
    }

    void removeOwned(long owner) {
        List.copyOf(byOwner.getOrDefault(owner, Set.of())).forEach(this::end);
    }

    long nextEndMillis() {
        return byTime.isEmpty() ? Timers.NEVER : byTime.first().untilMillis();
    }

    void removeEnded(long epochMillis) {
        while (!byTime.isEmpty() && nextEndMillis() <= epochMillis) {
            end(byTime.first());
        }
    }

    List<Row> rows(String map) {
        Entries entries = maps.get(map);
        return entries == null
                ? List.of()
                : entries.byKey.values().stream().map(MapTable::row).toList();
    }

    static Row row(Put entry) {
        return new Row(entry.key(), entry.value(), 0, 0);
    }

    /** Returns the content for a snapshot, which another thread can write. */
    WireText.Content copy() {
        List<Put> all = new ArrayList<>();
        maps.values().forEach(entries -> all.addAll(entries.byKey.values()));
        return out -> {
            out.writeInt(all.size());
            for (Put entry : all) {
                entry.writeTo(out);
            }
        };
    }

    /** Fills this empty table. */
    void read(DataInputStream in) throws IOException {
        for (int count = in.readInt(); count > 0; count--) {
            add((Put) GroupRequest.read(in));
        }
    }
}
