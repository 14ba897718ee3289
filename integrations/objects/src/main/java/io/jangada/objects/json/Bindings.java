package io.jangada.objects.json;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.ResolvedRecursiveType;
import tools.jackson.databind.type.TypeFactory;

/** Derives the bindings of declared types. It continues after a problem, to report all at once. Not thread-safe. */
public final class Bindings {
    private static final TypeFactory TYPES = TypeFactory.createDefaultInstance();
    private static final List<Class<?>> CONTAINERS =
            List.of(Map.class, Collection.class, Optional.class, Map.Entry.class);

    private static final String OR_VALUE = ", or register its class with value(type, format, parse)";

    /** Replaces the binding of a type that has a problem. */
    private static final Binding REFUSED = new Binding.OfChoice("value", Object.class);

    /**
     * The binding of a state, and those of its tables.
     *
     * @param indexes the fields that have an index. They are not stored
     */
    public record OfState(Binding root, List<Binding.OfTable> tables, List<Field> indexes) {}

    private final Function<AnnotatedElement, @Nullable String> storedNames;
    private final Class<?> tableClass;
    private final Class<?> indexClass;
    private final Map<Class<?>, Binding> values = new HashMap<>();
    private final Set<String> problems = new LinkedHashSet<>();

    /** Includes unfinished bindings, so that a type can contain itself. */
    private final Map<String, Binding> known = new HashMap<>();

    /** @param storedNames returns the name that replaces the one of a class or field, or null */
    public Bindings(
            Function<AnnotatedElement, @Nullable String> storedNames, Class<?> tableClass, Class<?> indexClass) {
        this.storedNames = storedNames;
        this.tableClass = tableClass;
        this.indexClass = indexClass;
    }

    /** Adds {@linkplain ValueBinding value types}, before any other call. Returns this object. */
    public Bindings withValues(Map<Class<?>, Binding> registered) {
        values.putAll(registered);
        return this;
    }

    /** Returns the class of a value. That of an enum value with a body is its enum. */
    public static Class<?> classOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }

    /** Returns whether this is a simple value, or a record of such values. False can also mean that it is unknown. */
    public static boolean isImmutable(Class<?> type) {
        return isImmutable(type, new HashSet<>());
    }

    private static boolean isImmutable(Class<?> type, Set<Class<?>> visited) {
        if (Scalar.of(type) != null || type.isEnum() || !visited.add(type)) {
            return true;
        } else if (type.isRecord()) {
            return Stream.of(type.getRecordComponents()).allMatch(each -> isImmutable(each.getType(), visited));
        }
        return type.isInterface()
                && type.isSealed()
                && Stream.of(type.getPermittedSubclasses()).allMatch(each -> isImmutable(each, visited));
    }

    /** Returns the value of a field that a binding has opened. */
    public static @Nullable Object valueOf(Field field, Object owner) {
        return FieldsBinding.get(field, owner);
    }

    /** Returns the first type argument with which a class implements an interface. */
    static Class<?> targetOf(Class<?> request, Class<?> contract) {
        return argument(TYPES.constructType(request), contract, 0).getRawClass();
    }

    /** Records a problem with its remedy. */
    public void report(String problem) {
        problems.add(problem);
    }

    public boolean hasNoProblems() {
        return problems.isEmpty();
    }

    /** Throws an exception that lists all problems, if there are any. */
    public void requireNoProblems() {
        if (!problems.isEmpty()) {
            throw new UnstorableException("Cannot store these classes:\n- " + String.join("\n- ", problems));
        }
    }

    /** Returns the stored form of the keys of this class. */
    public TableKey keyOf(Class<?> type) {
        refuseValueIn(type, new HashSet<>());
        return TableKey.of(type, this, 0);
    }

    /** A table also works without a builder, so it encodes its keys without the registered functions. */
    private void refuseValueIn(Class<?> key, Set<Class<?>> visited) {
        if (values.containsKey(key)) {
            throw new UnstorableException(key.getName() + " is a value type, and cannot be the key of a Table or a part"
                    + " of it. Use its string");
        } else if (key.isRecord() && visited.add(key)) {
            Stream.of(key.getRecordComponents()).forEach(each -> refuseValueIn(each.getType(), visited));
        }
    }

    /** Returns the bindings of the objects that this function creates. */
    public OfState ofState(Supplier<?> initial) {
        Object sample = initial.get();
        JavaType type = TYPES.constructType(sample.getClass());
        List<Binding.OfTable> tables = new ArrayList<>();
        List<Field> indexes = new ArrayList<>();
        Binding root = at(type.getRawClass().getSimpleName(), () -> {
            FieldsBinding fields = newFields(type, initial);
            addFields(fields, type, (field, declared, path) -> {
                if (field.getType() == indexClass && !type.getRawClass().isRecord()) {
                    requireIndexable(declared.containedTypeOrUnknown(0).getRawClass());
                    indexes.add(field);
                    return null;
                } else if (!tableClass.isInstance(FieldsBinding.get(field, sample))) {
                    refuseGrowing(declared, path);
                    return declared(declared, path);
                }
                Binding rows = at(path, () -> declared(argument(declared, Map.class, 1), path));
                JavaType key = argument(declared, Map.class, 0);
                tables.add(new Binding.OfTable(nameOf(field), field, keyOf(key.getRawClass()), exact(key, path), rows));
                return tables.get(tables.size() - 1);
            });
            return fields;
        });
        return new OfState(root, List.copyOf(tables), List.copyOf(indexes));
    }

    private void requireIndexable(Class<?> value) {
        try {
            TableKey _ = keyOf(value);
        } catch (UnstorableException e) {
            throw new UnstorableException("the values of an index need the type of a key, but " + e.getMessage(), e);
        }
    }

    private void refuseGrowing(JavaType type, String path) {
        boolean isMap = type.isTypeOrSubTypeOf(Map.class);
        boolean isSet = type.isTypeOrSubTypeOf(Set.class);
        if ((isMap || type.isTypeOrSubTypeOf(Collection.class))
                && !((isMap || isSet)
                        && argument(type, isMap ? Map.class : Set.class, 0).isEnumType())) {
            report(path + ": each command would copy this whole collection. Initialize the field with new Table<>()"
                    + (isMap ? "" : ", as a map whose keys are the elements or give their order"));
        }
    }

    /** Returns a choice of these classes and of their permitted subtypes. */
    public Binding.OfChoice choice(String kind, Collection<Class<?>> classes) {
        Binding.OfChoice choice = new Binding.OfChoice(kind, Object.class);
        classes.forEach(each -> addOptions(choice, TYPES.constructType(each)));
        return choice;
    }

    /** Returns the binding of a class that has no type arguments. */
    public Binding of(Class<?> type) {
        return at(type.getSimpleName(), () -> declared(TYPES.constructType(type), type.getSimpleName()));
    }

    /** Returns the binding of the last type argument with which a class implements an interface. */
    public Binding ofResult(Class<?> request, Class<?> contract) {
        String path = "the result of " + request.getSimpleName();
        return at(path, () -> declared(argument(TYPES.constructType(request), contract, 1), path));
    }

    private interface Derivation {
        Binding get() throws ReflectiveOperationException;
    }

    private interface FieldRule {
        /** Returns null for a field that is not stored. */
        @Nullable
        Binding of(Field field, JavaType declared, String path);
    }

    private Binding at(String path, Derivation derivation) {
        try {
            return derivation.get();
        } catch (UnstorableException | ReflectiveOperationException e) {
            report(path + ": " + e.getMessage());
            return REFUSED;
        }
    }

    private static JavaType argument(JavaType type, Class<?> contract, int position) {
        JavaType parent = type.findSuperType(contract);
        return parent == null ? TypeFactory.unknownType() : resolved(parent.containedTypeOrUnknown(position));
    }

    private static JavaType resolved(JavaType type) {
        return type instanceof ResolvedRecursiveType self ? self.getSelfReferencedType() : type;
    }

    String nameOf(Field field) {
        return Objects.requireNonNullElse(storedNames.apply(field), field.getName());
    }

    /** Returns the stored name of a class. */
    public String nameOf(Class<?> type) {
        return Objects.requireNonNullElse(storedNames.apply(type), type.getSimpleName());
    }

    private static String idOf(JavaType type) {
        return type.getRawClass().getName()
                + resolved(type).getBindings().getTypeParameters().stream()
                        .map(Bindings::idOf)
                        .toList();
    }

    /** Returns the binding of a field or element, which can also hold the subtypes of a sealed type. */
    private Binding declared(JavaType reference, String path) {
        JavaType type = resolved(reference);
        Class<?> raw = type.getRawClass();
        if (!raw.isSealed() || raw.isEnum() || raw.getName().startsWith("java.") || values.containsKey(raw)) {
            return exact(type, path);
        }
        Binding.OfChoice choice = new Binding.OfChoice("subtype of " + raw.getSimpleName(), raw);
        Binding earlier = known.putIfAbsent("sealed " + idOf(type), choice);
        if (earlier == null) {
            addOptions(choice, type);
        }
        return earlier == null ? choice : earlier;
    }

    private void addOptions(Binding.OfChoice choice, JavaType type) {
        Class<?> raw = type.getRawClass();
        boolean hasSubtypes = raw.isSealed() && !raw.isEnum();
        for (Class<?> subtype : hasSubtypes ? raw.getPermittedSubclasses() : new Class<?>[0]) {
            boolean generic = subtype.getTypeParameters().length > 0;
            addOptions(choice, generic ? TYPES.constructSpecializedType(type, subtype) : TYPES.constructType(subtype));
        }
        if (!hasSubtypes || !type.isAbstract()) {
            Binding _ = at(raw.getSimpleName(), () -> {
                choice.add(nameOf(raw), exact(type, raw.getSimpleName()));
                return choice;
            });
        }
    }

    private Binding exact(JavaType type, String path) {
        Class<?> raw = type.getRawClass();
        Scalar scalar = Scalar.of(raw);
        Class<?> container = CONTAINERS.stream()
                .filter(each -> each.isAssignableFrom(raw))
                .findFirst()
                .orElse(null);
        Binding value = values.get(raw);
        if (value != null) {
            return value;
        } else if (scalar != null) {
            return new Binding.OfScalar(scalar);
        } else if (raw.isEnum()) {
            return new Binding.OfEnum(raw, this);
        } else if (raw.isArray()) {
            return new Binding.OfArray(raw, declared(type.getContentType(), path));
        } else if (raw == tableClass) {
            throw new UnstorableException(
                    "a Table must be a field of the state itself, with an initializer. Elsewhere, use another Map");
        } else if (raw == indexClass) {
            throw new UnstorableException("a TableIndex must be a field of the state itself, and the state must be a"
                    + " class, not a record. Declare it there, after its table");
        } else if (container != null) {
            return new ContainerBinding(
                    raw,
                    IntStream.range(0, container.getTypeParameters().length)
                            .mapToObj(i -> at(path, () -> declared(argument(type, container, i), path)))
                            .toList());
        }
        Binding earlier = known.get(idOf(type));
        return earlier != null
                ? earlier
                : at(path, () -> {
                    FieldsBinding fields = newFields(type, null);
                    known.put(idOf(type), fields);
                    addFields(fields, type, (field, declared, inner) -> declared(declared, inner));
                    return fields;
                });
    }

    private FieldsBinding newFields(JavaType type, @Nullable Supplier<?> initial) throws ReflectiveOperationException {
        Class<?> raw = type.getRawClass();
        requireOwnClass(raw);
        if (type.isAbstract()) {
            throw new UnstorableException(raw.getName() + " has unknown subtypes. Declare it sealed" + OR_VALUE);
        }
        return new FieldsBinding(nameOf(raw), raw, new ObjectFactory(raw, initial));
    }

    private static void requireOwnClass(Class<?> type) {
        if (type.getName().startsWith("java.")) {
            String remedy = switch (type.getPackageName()) {
                case "java.util.concurrent.atomic" -> "Use a plain field, because each command is atomic";
                case "java.util.regex" -> "Store its text as a String" + OR_VALUE;
                case "java.util.function" -> "Use a sealed type with records, or onChange for a listener";
                default -> "Use a String, a number, an enum, java.time, a record or a sealed type" + OR_VALUE;
            };
            throw new UnstorableException(type.getName() + " cannot be stored. " + remedy);
        } else if (type.isHidden()
                || type.isAnonymousClass()
                || (type.isMemberClass() && !Modifier.isStatic(type.getModifiers()))) {
            throw new UnstorableException(
                    type.getName() + " is a lambda or an inner class. Use a record or a static class");
        }
    }

    private void addFields(FieldsBinding binding, JavaType type, FieldRule rule) throws NoSuchFieldException {
        Class<?> raw = type.getRawClass();
        if (raw.isRecord()) {
            for (RecordComponent component : raw.getRecordComponents()) {
                addField(binding, type, raw.getDeclaredField(component.getName()), rule);
            }
            return;
        }
        for (JavaType owner = type; !owner.isJavaLangObject(); owner = owner.getSuperClass()) {
            requireOwnClass(owner.getRawClass());
            if (owner.getRawClass() != raw) {
                binding.superclasses.add(nameOf(owner.getRawClass()));
            }
            for (Field field : owner.getRawClass().getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    addField(binding, owner, field, rule);
                }
            }
        }
    }

    private void addField(FieldsBinding binding, JavaType owner, Field field, FieldRule rule) {
        String path = owner.getRawClass().getSimpleName() + "." + field.getName();
        Binding _ = at(path, () -> {
            if (Modifier.isTransient(field.getModifiers()) || field.isSynthetic()) {
                throw new UnstorableException("a transient or captured field would be lost after each command. Use an"
                        + " ordinary field, or keep it outside the state and update it with onChange" + OR_VALUE);
            }
            JavaType declared = resolved(TYPES.resolveMemberType(field.getGenericType(), owner.getBindings()));
            Binding content = rule.of(ObjectFactory.opened(field, owner.getRawClass()), declared, path);
            if (content != null) {
                binding.add(nameOf(field), field, content);
            }
            return binding;
        });
    }
}
