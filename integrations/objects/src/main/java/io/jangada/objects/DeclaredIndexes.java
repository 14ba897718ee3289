package io.jangada.objects;

import io.jangada.objects.index.IndexCache;
import io.jangada.objects.index.IndexRule;
import io.jangada.objects.json.Binding;
import io.jangada.objects.json.Bindings;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The indexes of one table of a state.
 *
 * @param fields the fields of the state that have them, in the order of the rules of the cache
 */
record DeclaredIndexes(List<Field> fields, IndexCache cache) {
    /** Returns the indexes of the tables that have some, and reports the problems of their declarations. */
    static List<DeclaredIndexes> of(Bindings.OfState state, Object sample, Bindings problems) {
        String owner = sample.getClass().getSimpleName() + ".";
        List<DeclaredIndexes> all = new ArrayList<>();
        List<Field> unmatched = new ArrayList<>(state.indexes());
        for (Binding.OfTable binding : state.tables()) {
            List<Field> fields = new ArrayList<>();
            List<IndexRule> rules = new ArrayList<>();
            Set<TableIndex<?, ?, ?>> distinct = new HashSet<>();
            for (Field field : state.indexes()) {
                if (Bindings.valueOf(field, sample) instanceof TableIndex<?, ?, ?> index
                        && index.table == binding.in(sample)) {
                    fields.add(field);
                    rules.add(index.named(owner + field.getName()));
                    distinct.add(index);
                    if (captures(index.function, sample)) {
                        problems.report(owner + field.getName() + ": its function uses the state, whose changes would"
                                + " not reach the index. Use only the row, constants and static methods");
                    }
                }
            }
            if (binding.in(sample) instanceof Table<?, ?> table
                    && table.indexCount > distinct.size()
                    && problems.hasNoProblems()) {
                problems.report(owner + binding.field.getName() + ": it has an index that is in no field of the state."
                        + " Assign each index to a field of the type TableIndex");
            }
            if (!fields.isEmpty()) {
                unmatched.removeAll(fields);
                all.add(new DeclaredIndexes(List.copyOf(fields), new IndexCache(binding, List.copyOf(rules))));
            }
        }
        unmatched.forEach(field -> problems.report(owner + field.getName() + ": it has no index of a table of this"
                + " state. Initialize the field with index or unique of such a table"));
        return List.copyOf(all);
    }

    /** Returns whether a lambda or an inner class refers to the state or to a table. */
    private static boolean captures(Object function, Object state) {
        return Stream.of(function.getClass().getDeclaredFields())
                .map(Field::getType)
                .anyMatch(type -> type == Table.class || (type != Object.class && type.isInstance(state)));
    }
}
