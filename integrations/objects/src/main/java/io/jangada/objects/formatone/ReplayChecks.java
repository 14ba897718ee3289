package io.jangada.objects.formatone;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.Binding;
import io.jangada.objects.json.ContainerKind;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.TableRows;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Detects the commands whose effect on tables and copies could differ from that on the old objects. */
final class ReplayChecks {
    private record Shared(Binding binding, String path, List<String> pointers, List<JsonNode> values) {}

    private final NewClasses classes;
    private final Object state;
    private final IdentityHashMap<Object, Binding.OfTable> tables = new IdentityHashMap<>();
    private final IdentityHashMap<Object, Shared> shared = new IdentityHashMap<>();

    /** The rows that the current command has used. */
    private IdentityHashMap<Object, Binding> used = new IdentityHashMap<>();

    private boolean inCommand;
    private @Nullable String doubt;

    ReplayChecks(NewClasses classes, Object state) {
        this.classes = classes;
        this.state = state;
    }

    /** Makes the current command fail its check. The command could catch an exception. */
    void doubt(String reason) {
        doubt = inCommand && doubt == null ? reason : doubt;
    }

    /** Records that these parts of a row are copies of objects that the old state has in several places. */
    void keepUnchanged(Binding binding, Object row, List<String> pointers, String path) {
        JsonNode json = FormatOneState.treeOf(binding, row, path);
        shared.put(
                row,
                new Shared(
                        binding, path, pointers, pointers.stream().map(json::at).toList()));
    }

    /** @param kind that of the old collection, or null if it is unknown */
    void watch(Binding.OfTable table, @Nullable ContainerKind kind, boolean isShared) {
        Object map = requireNonNull(table.in(state));
        TableRows rows = classes.rowsOf().apply(map);
        String name = table.field.getName();
        boolean[] sameOrder = {rows.index().size() <= 1};
        tables.put(map, table);
        rows.watcher = (access, key) -> {
            TableRows.Decoded row = rows.touched.get(key);
            if (row != null && inCommand) {
                used.put(row.getValue(), table.rows);
            }
            if (access == TableRows.Access.ADD) {
                sameOrder[0] = rows.index().size() == 1 || (sameOrder[0] && hasOldPosition(rows, key, kind));
            }
            if (access == TableRows.Access.SEEK && !sameOrder[0] && rows.index().size() > 1) {
                doubt("it uses the order of " + name + ", which differs from that of the old collection");
            } else if (access == TableRows.Access.NEXT_AFTER_CHANGE) {
                doubt("it changes " + name + " while it iterates over it");
            } else if (access == TableRows.Access.REPLACE && kind == ContainerKind.HEAP) {
                doubt("it adds an equal element to the priority queue " + name);
            } else if (isShared && access != TableRows.Access.GET && access != TableRows.Access.SEEK) {
                doubt("it changes " + name + ", which is also stored in another place");
            }
        };
    }

    private static boolean hasOldPosition(TableRows rows, String key, @Nullable ContainerKind kind) {
        int position = rows.index().countBelow(key);
        return kind != null
                && switch (kind) {
                    case LIST, DEQUE, LINKED_LIST, FIXED_LIST, LIST_OF, STREAM_LIST, SMALL_LIST -> true;
                    case TREE_MAP, TREE_SET, ENUM_MAP, ENUM_SET, HEAP ->
                        ascends(rows, position - 1) && ascends(rows, position);
                    case REVERSE_MAP, REVERSE_SET -> false;
                    default -> position == rows.index().size() - 1;
                };
    }

    /** Returns whether the key at a position precedes the next one in their natural order. */
    private static boolean ascends(TableRows rows, int position) {
        Map.Entry<String, byte[]> low = rows.index().at(position);
        Map.Entry<String, byte[]> high = rows.index().at(position + 1);
        return low == null
                || high == null
                || (rows.keyOf(low.getKey()) instanceof Comparable<?> key
                        && ((Comparable<Object>) key).compareTo(rows.keyOf(high.getKey())) < 0);
    }

    void startCommand() {
        inCommand = true;
        used = new IdentityHashMap<>();
        used.put(state, classes.state().root());
    }

    /**
     * Throws an exception if the command could have had another effect.
     *
     * @param undoable whether the old release could have undone it for a value that it cannot store
     */
    void endCommand(boolean undoable) {
        tables.forEach((map, table) -> {
            if (table.in(state) != map) {
                doubt("it replaces the table " + table.field.getName());
            }
        });
        inCommand = false;
        if (doubt != null) {
            throw new UnstorableException(doubt);
        }
        used.forEach((row, binding) -> {
            requireUnchanged(row, shared.get(row));
            if (undoable) {
                // Writing fails at a cycle, and reading at a constructor that changes a value.
                Object _ = FormatOneState.read(binding, FormatOneState.treeOf(binding, row, ""), "");
                requireStorable(row);
            }
        });
    }

    /** A command can also reach a part of a row through another row, into which an earlier command has put it. */
    void endTail() {
        shared.forEach(ReplayChecks::requireUnchanged);
    }

    private static void requireUnchanged(Object row, @Nullable Shared copies) {
        if (copies != null) {
            JsonNode json = FormatOneState.treeOf(copies.binding, row, copies.path);
            if (!copies.pointers.stream().map(json::at).toList().equals(copies.values)) {
                throw new UnstorableException(
                        "it changes an object in " + copies.path + " that is also stored in another place");
            }
        }
    }

    private void requireStorable(@Nullable Object value) {
        if (value == null || value instanceof Enum || tables.containsKey(value)) {
            return;
        } else if (value instanceof Object[] array) {
            Arrays.stream(array).forEach(this::requireStorable);
        } else if (value instanceof Collection
                || value instanceof Map
                || value instanceof Optional
                || value instanceof Map.Entry) {
            if (ContainerKind.of(value) == null) {
                throw new UnstorableException("it stores a " + value.getClass().getName());
            }
            ContainerKind.itemsOf(value).forEach(this::requireStorable);
            return;
        }
        for (Class<?> type = value.getClass();
                type != null && !type.getName().startsWith("java.");
                type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                    try {
                        requireStorable(field.get(value));
                    } catch (IllegalAccessException e) {
                        throw new UnstorableException("Java does not allow reading " + field + ". Open its package");
                    }
                }
            }
        }
    }
}
