package io.jangada.objects.json;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.POJONode;

/**
 * A collection, map or {@code Optional}, stored as {@code ["KIND", items...]} in the order of its iteration. Hash
 * tables and views are restored as ordinary collections with that order.
 */
final class ContainerBinding extends Binding {
    /** An unmodifiable set or map of any size. */
    private static final String FROZEN = "FROZEN_";

    private static final Pattern IMMUTABLE = Pattern.compile("Immutable|Unmodifiable|Empty|Singleton");
    /**
     * The classes, with their views, whose copy needs only the items and their order. Others have a capacity or their
     * own way to compare, or can wrap such a collection.
     */
    private static final Pattern ORDINARY = Pattern.compile("kotlin\\.(?!.*WithDefault).*|java\\.util\\.("
            + "Hash|Linked|Tree|\\w*Enum|Array|Vector|Stack|Abstract|Immutable|\\w*KeyValue|Reverse|Sequenced"
            + "|Collections\\$(Unmodifiable|Empty|Singleton|Copies|Synchronized\\w*List)"
            + "|concurrent\\.(Concurrent|CopyOnWrite)).*");

    private static final Set<String> KINDS =
            Stream.of(ContainerKind.values()).map(Enum::name).collect(Collectors.toSet());

    private record Traits(boolean immutable, boolean ordinary) {}

    private static final ClassValue<Traits> TRAITS = new ClassValue<>() {
        @Override
        protected Traits computeValue(Class<?> type) {
            boolean ordinary = ORDINARY.matcher(type.getName()).matches();
            boolean immutable = (ordinary || type.getName().startsWith("com.google.common."))
                    && IMMUTABLE.matcher(type.getName()).find();
            return new Traits(immutable, ordinary || immutable);
        }
    };

    /** The binding of the elements, or those of the keys and values. */
    private final List<Binding> parts;

    private final ContainerKind usual;

    ContainerBinding(Class<?> type, List<Binding> parts) {
        super(type);
        this.parts = parts;
        this.usual = Stream.of(ContainerKind.values())
                .filter(this::fits)
                .findFirst()
                .orElseThrow(() -> new UnstorableException(
                        type.getName() + " cannot be restored. Declare it as a List, Set, Map or Deque"));
    }

    private boolean fits(ContainerKind kind) {
        return type.isAssignableFrom(kind.type);
    }

    static boolean isEmpty(JsonNode json) {
        return json.isArray()
                && json.size() == 1
                && KINDS.contains(json.get(0).asString("").replace(FROZEN, ""));
    }

    @Override
    JsonNode describe(Description schema) {
        return schema.container(
                Stream.of(Map.class, Set.class, Optional.class, Map.Entry.class)
                        .filter(family -> family.isAssignableFrom(type))
                        .map(Class::getSimpleName)
                        .findFirst()
                        .orElse("List"),
                parts);
    }

    /** Fails unless a new instance of this class of collections behaves like the old one if it gets the same items. */
    static void requireOnlyItems(Class<?> type) {
        Class<?> base = type;
        // An anonymous class refers to its owner, whose fields are stored.
        while (!TRAITS.get(base).ordinary
                && !base.getName().startsWith("java.")
                && Stream.of(base.getDeclaredFields())
                        .allMatch(field -> Modifier.isStatic(field.getModifiers())
                                || field.getName().startsWith("this$"))) {
            base = base.getSuperclass();
        }
        if (!TRAITS.get(base).ordinary && base != PriorityQueue.class) {
            throw new UnstorableException("a copy of its " + type.getName() + " would get only the items. Use a plain"
                    + " collection of java.util, which keeps the stored ones. Store a limit in a field beside it. A"
                    + " Table must be a field of the state itself");
        }
    }

    /** Returns whether this is a collection or map that owns its items, and can be emptied and filled. */
    static boolean isRefillable(@Nullable Object value) {
        if (!(value instanceof Collection || value instanceof Map)) {
            return false;
        }
        Class<?> type = value.getClass();
        boolean isView = type.getName().startsWith("java.") && type.getEnclosingClass() != null;
        return !isView && !TRAITS.get(type).immutable && !(value instanceof BlockingQueue);
    }

    @Override
    void write(Object value, BindingScope out) {
        write(value, false, out);
    }

    /** @param refilled whether an initializer creates this collection for each copy, with its comparator */
    void write(Object value, boolean refilled, BindingScope out) {
        ContainerKind kind = ContainerKind.of(value);
        Traits traits = TRAITS.get(value.getClass());
        boolean isEnumKind = kind == ContainerKind.ENUM_SET || kind == ContainerKind.ENUM_MAP;
        if (kind == null ? !traits.immutable : kind.isMutable()) {
            out.claim(value);
        }
        String prefix = "";
        if (kind == null || (isEnumKind && !parts.get(0).type.isEnum())) {
            kind = similarKind(value, traits, refilled, out.use == BindingScope.Use.RESULT);
            boolean freezes = kind == ContainerKind.SET || kind == ContainerKind.MAP;
            prefix = freezes && traits.immutable && out.use != BindingScope.Use.RESULT ? FROZEN : "";
        }
        out.json().writeStartArray();
        out.json().writeString(prefix + kind.name());
        int position = 0;
        for (Object item : ContainerKind.itemsOf(value)) {
            out.writePart(parts.get(position++ % parts.size()), item, "[]");
        }
        out.json().writeEndArray();
    }

    private ContainerKind similarKind(Object value, Traits traits, boolean refilled, boolean isResult) {
        ContainerKind tree = ContainerKind.treeFor(value);
        boolean hasAccessOrder = value.getClass() == ContainerKind.MAP.type;
        boolean compares = tree == null && ContainerKind.hasComparator(value);
        boolean hides = tree == null && ContainerKind.hidesComparator(value);
        if (!refilled && !isResult && (compares || hides || hasAccessOrder || !traits.ordinary)) {
            throw new UnstorableException("this " + value.getClass().getName() + " has an order or behaviour"
                    + " that is not stored. Use a plain list, set, map or deque of java.util, without a wrapper or a"
                    + " capacity. For a comparator or your own class, create it in the initializer of a final field,"
                    + " in a class with a constructor without parameters. To copy a Table, use a LinkedHashMap");
        } else if (!refilled
                && compares
                && (value instanceof Queue || usual == ContainerKind.TREE_SET || usual == ContainerKind.TREE_MAP)) {
            tree = treeWithOrderOf(value);
        }
        ContainerKind similar = usual;
        if (tree != null) {
            similar = tree;
        } else if (value instanceof Set) {
            similar = ContainerKind.SET;
        } else if (value instanceof Queue) {
            similar = ContainerKind.LINKED_LIST;
        } else if (value instanceof Collection && traits.immutable) {
            similar = ContainerKind.STREAM_LIST;
        }
        return fits(similar) ? similar : usual;
    }

    /** Returns the tree that restores the current order of a result without its comparator. */
    private static ContainerKind treeWithOrderOf(Object value) {
        List<Object> keys = new ArrayList<>(value instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) value);
        if (!(value instanceof Queue) && keys.stream().allMatch(Comparable.class::isInstance)) {
            TreeSet<Object> sorted = new TreeSet<>(keys);
            if (keys.equals(List.copyOf(sorted))) {
                return value instanceof Map ? ContainerKind.TREE_MAP : ContainerKind.TREE_SET;
            } else if (keys.equals(List.copyOf(sorted.descendingSet()))) {
                return value instanceof Map ? ContainerKind.REVERSE_MAP : ContainerKind.REVERSE_SET;
            }
        }
        throw new UnstorableException("the copy of this " + value.getClass().getSimpleName()
                + " would have another order. Use a List, or declare it as a Map or Set");
    }

    @Override
    Object read(JsonNode json, BindingScope in) {
        List<?> items = readItems(json, in);
        String tag = json.get(0).asString("");
        ContainerKind kind = kindOf(json);
        Object value = (fits(kind) ? kind : usual).create(items, parts.get(0).type);
        requireAll(value, items);
        if (tag.startsWith(FROZEN) && (type == Map.class || type == Set.class || type == Collection.class)) {
            return value instanceof Map<?, ?> map
                    ? Collections.unmodifiableMap(map)
                    : Collections.unmodifiableSet(new LinkedHashSet<>((Collection<?>) value));
        }
        return value;
    }

    /** Replaces the content of a collection that an initializer has created, and returns the new items. */
    List<?> refill(Object container, JsonNode json, BindingScope in) {
        List<?> items = readItems(json, in);
        if (container instanceof Map<?, ?> map) {
            map.clear();
            for (int i = 0; i < items.size(); i += 2) {
                ((Map<Object, Object>) map).put(items.get(i), items.get(i + 1));
            }
        } else {
            ((Collection<?>) container).clear();
            ((Collection<Object>) container).addAll(items);
        }
        requireAll(container, items);
        if (in.use == BindingScope.Use.CHECK
                && ContainerKind.hasComparator(container)
                && !items.equals(new ArrayList<>(ContainerKind.itemsOf(container)))) {
            throw new UnstorableException("its copy would have another order. Use the same comparator in each"
                    + " constructor, and change no value that it reads while the item is in the collection");
        }
        return items;
    }

    /**
     * Returns whether a view or immutable collection of an initializer has the stored items. The {@code equals} of a
     * user's class can ignore its data, so such an item must be the very object that was read into another field.
     */
    boolean shows(Object initial, Object stored, List<?> refilledItems) {
        Set<Object> read = Collections.newSetFromMap(new IdentityHashMap<>());
        read.addAll(refilledItems);
        List<?> items = new ArrayList<>(ContainerKind.itemsOf(initial));
        for (int i = 0; i < items.size(); i++) {
            if (!FieldsBinding.isValue(parts.get(i % parts.size())) && !read.contains(items.get(i))) {
                return false;
            }
        }
        return initial.equals(stored) || items.equals(new ArrayList<>(ContainerKind.itemsOf(stored)));
    }

    private static ContainerKind kindOf(JsonNode json) {
        return ContainerKind.valueOf(json.get(0).asString("").replace(FROZEN, ""));
    }

    private List<?> readItems(JsonNode json, BindingScope in) {
        if (json instanceof POJONode migrated) {
            return new ArrayList<>(ContainerKind.itemsOf(migrated.getPojo()));
        }
        require(json.isArray() && !json.isEmpty() && (json.size() - 1) % parts.size() == 0);
        require(Map.class.isAssignableFrom(kindOf(json).type) == Map.class.isAssignableFrom(type));
        List<@Nullable Object> items = new ArrayList<>(json.size());
        for (int i = 1; i < json.size(); i++) {
            items.add(in.readPart(parts.get((i - 1) % parts.size()), json.get(i), "[]"));
        }
        return items;
    }

    private static void requireAll(Object container, List<?> items) {
        int size = container instanceof Map<?, ?> map
                ? 2 * map.size()
                : ContainerKind.itemsOf(container).size();
        if (size != items.size()) {
            throw new UnstorableException("its collection does not keep all stored items, for example because keys have"
                    + " become equal. Use immutable keys, and keep their equals and compareTo");
        }
    }

    @Override
    @Nullable
    Object empty() {
        return usual == ContainerKind.ENTRY ? null : usual.create(List.of(), parts.get(0).type);
    }
}
