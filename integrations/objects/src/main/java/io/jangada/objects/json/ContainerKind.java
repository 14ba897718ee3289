package io.jangada.objects.json;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The classes of collections and maps that can be restored with the same order and behaviour. The names are stored. The
 * items of a map are its keys and values in turn.
 */
public enum ContainerKind {
    // The first kind that fits a declared type is its default.
    LIST(ArrayList.class),
    SET(LinkedHashSet.class),
    MAP(LinkedHashMap.class),
    TREE_SET(TreeSet.class),
    TREE_MAP(TreeMap.class),
    DEQUE(ArrayDeque.class),
    LINKED_LIST(LinkedList.class),
    HEAP(PriorityQueue.class),
    ENUM_SET(EnumSet.class),
    ENUM_MAP(EnumMap.class),
    FIXED_LIST(List.class),
    REVERSE_SET(TreeSet.class),
    REVERSE_MAP(TreeMap.class),
    // All further kinds are immutable. They differ in the calls that throw an exception.
    OPTIONAL(Optional.class),
    ENTRY(Map.Entry.class),
    LIST_OF(List.class),
    STREAM_LIST(List.class),
    SET_OF(Set.class),
    MAP_OF(Map.class),
    SMALL_LIST(List.class),
    SMALL_SET(Set.class),
    SMALL_MAP(Map.class);

    private static final Map<String, ContainerKind> BY_CLASS = new HashMap<>();

    static {
        Stream.of(values()).forEach(kind -> BY_CLASS.putIfAbsent(kind.type.getName(), kind));
        FIXED_LIST.like(Arrays.asList(1, 2));
        ENTRY.like(Map.entry(1, 2));
        LIST_OF.like(List.of(), List.of(1));
        SET_OF.like(Set.of(), Set.of(1));
        MAP_OF.like(Map.of(), Map.of(1, 2));
        SMALL_LIST.like(Collections.emptyList(), Collections.singletonList(1));
        SMALL_SET.like(Collections.emptySet(), Collections.singleton(1));
        SMALL_MAP.like(Collections.emptyMap(), Collections.singletonMap(1, 2));
        BY_CLASS.put("kotlin.collections.EmptyList", SMALL_LIST);
        BY_CLASS.put("kotlin.collections.EmptySet", SMALL_SET);
        BY_CLASS.put("kotlin.collections.EmptyMap", SMALL_MAP);
    }

    public final Class<?> type;

    ContainerKind(Class<?> type) {
        this.type = type;
    }

    private void like(Object... samples) {
        Stream.of(samples).forEach(sample -> BY_CLASS.put(sample.getClass().getName(), this));
    }

    boolean isMutable() {
        return compareTo(OPTIONAL) < 0;
    }

    /** Returns the kind that restores this container exactly, or null. */
    public static @Nullable ContainerKind of(Object value) {
        ContainerKind kind = value instanceof EnumSet
                ? ENUM_SET
                : BY_CLASS.get(value.getClass().getName());
        if (kind == LIST_OF) {
            List<?> list = (List<?>) value;
            return list.stream().allMatch(Objects::nonNull) && List.copyOf(list) == value ? LIST_OF : STREAM_LIST;
        }
        if (kind == TREE_SET || kind == TREE_MAP) {
            return treeFor(value);
        }
        boolean randomOrder =
                (kind == SET_OF && ((Set<?>) value).size() > 1) || (kind == MAP_OF && ((Map<?, ?>) value).size() > 1);
        return randomOrder || hasComparator(value) || (kind == MAP && hasAccessOrder(value)) ? null : kind;
    }

    /** Returns the tree with the order of this container, or null. */
    static @Nullable ContainerKind treeFor(Object value) {
        boolean reverse = Comparator.reverseOrder().equals(comparatorOf(value));
        if (hasComparator(value) && !reverse) {
            return null;
        } else if (value instanceof SortedMap) {
            return reverse ? REVERSE_MAP : TREE_MAP;
        } else if (value instanceof SortedSet) {
            return reverse ? REVERSE_SET : TREE_SET;
        }
        return null;
    }

    static boolean hasComparator(Object value) {
        Object order = comparatorOf(value);
        return order != null && !order.equals(Comparator.naturalOrder());
    }

    /**
     * Returns the class of the comparator, {@code Comparable} for the natural order, {@code LinkedHashMap} for access
     * order, or null if nothing sorts.
     */
    static @Nullable Class<?> sortingOf(Object value) {
        if (hasComparator(value)) {
            return Objects.requireNonNull(comparatorOf(value)).getClass();
        } else if (value instanceof LinkedHashMap && hasAccessOrder(value)) {
            return LinkedHashMap.class;
        }
        boolean sorts = value instanceof SortedMap || value instanceof SortedSet || value instanceof PriorityQueue;
        return sorts ? Comparable.class : null;
    }

    /** Returns whether this is a wrapper of a set or map that compares its keys with a comparator. */
    static boolean hidesComparator(Object value) {
        Object keys = value instanceof Map<?, ?> map ? map.keySet() : value;
        Spliterator<?> split = keys instanceof Set<?> set ? set.spliterator() : Spliterators.emptySpliterator();
        return split.hasCharacteristics(Spliterator.SORTED) && split.getComparator() != null;
    }

    private static @Nullable Object comparatorOf(Object value) {
        Object order = null;
        if (value instanceof SortedMap<?, ?> map) {
            order = map.comparator();
        } else if (value instanceof SortedSet<?> set) {
            order = set.comparator();
        } else if (value instanceof PriorityQueue<?> queue) {
            order = queue.comparator();
        }
        return order;
    }

    /** Tests a clone, because the map has no method that reports its order. */
    private static boolean hasAccessOrder(Object map) {
        Map<Object, Object> probe = (Map<Object, Object>) ((LinkedHashMap<?, ?>) map).clone();
        probe.clear();
        Stream.of(1, 2, 1).forEach(key -> probe.put(key, key));
        return probe.size() == 2 && probe.keySet().iterator().next().equals(2);
    }

    public static Collection<?> itemsOf(Object container) {
        if (container instanceof Collection<?> elements) {
            return elements;
        }
        List<@Nullable Object> items = new ArrayList<>();
        if (container instanceof Map<?, ?> map) {
            map.forEach((key, value) -> Collections.addAll(items, key, value));
        } else if (container instanceof Map.Entry<?, ?> entry) {
            Collections.addAll(items, entry.getKey(), entry.getValue());
        } else {
            ((Optional<?>) container).ifPresent(items::add);
        }
        return items;
    }

    Object create(List<?> items, Class<?> keyType) {
        return switch (this) {
            case LIST -> new ArrayList<>(items);
            case SET -> new LinkedHashSet<>(items);
            case MAP -> filled(new LinkedHashMap<>(), items);
            case TREE_SET -> new TreeSet<>(items);
            case TREE_MAP -> filled(new TreeMap<>(), items);
            case REVERSE_SET ->
                items.stream().collect(Collectors.toCollection(() -> new TreeSet<Object>(Collections.reverseOrder())));
            case REVERSE_MAP -> filled(new TreeMap<>(Collections.reverseOrder()), items);
            case DEQUE, LINKED_LIST, HEAP -> queueOf(items);
            case ENUM_SET, ENUM_MAP -> ofEnum(items, keyType);
            case FIXED_LIST -> Arrays.asList(items.toArray());
            case OPTIONAL -> items.stream().findFirst();
            case ENTRY -> Map.entry(items.get(0), items.get(1));
            case LIST_OF -> List.copyOf(items);
            case STREAM_LIST -> items.stream().toList();
            case SET_OF -> items.isEmpty() ? Set.of() : Set.of(items.get(0));
            case MAP_OF -> items.isEmpty() ? Map.of() : Map.of(items.get(0), items.get(1));
            case SMALL_LIST -> items.isEmpty() ? Collections.emptyList() : Collections.singletonList(items.get(0));
            case SMALL_SET -> items.isEmpty() ? Collections.emptySet() : Collections.singleton(items.get(0));
            case SMALL_MAP ->
                items.isEmpty() ? Collections.emptyMap() : Collections.singletonMap(items.get(0), items.get(1));
        };
    }

    private Object queueOf(List<?> items) {
        try {
            return type.getConstructor(Collection.class).newInstance(items);
        } catch (ReflectiveOperationException e) {
            throw new UnstorableException("its elements do not fit a " + type.getName(), e);
        }
    }

    private <E extends Enum<E>> Object ofEnum(List<?> items, Class<?> declared) {
        Class<E> key = (Class<E>) (items.isEmpty() ? declared : Bindings.classOf(items.get(0)));
        if (this == ENUM_MAP) {
            return filled(new EnumMap<>(key), items);
        }
        return items.isEmpty() ? EnumSet.noneOf(key) : EnumSet.copyOf((List<E>) items);
    }

    private static <K> Map<K, Object> filled(Map<K, Object> map, List<?> items) {
        for (int i = 0; i < items.size(); i += 2) {
            map.put((K) items.get(i), items.get(i + 1));
        }
        return map;
    }
}
