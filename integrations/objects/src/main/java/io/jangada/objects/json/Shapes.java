package io.jangada.objects.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.ResolvedRecursiveType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Derives the shapes of declared types, and refuses those that cannot be restored. Thread-safe. */
public final class Shapes {
    private static final TypeFactory TYPES = TypeFactory.defaultInstance();
    private static final List<Class<?>> CONTAINERS =
            List.of(Map.class, Collection.class, Optional.class, Map.Entry.class);

    private final Function<AnnotatedElement, @Nullable String> storedNames;

    /** Includes unfinished shapes, so that a type can contain itself. Guarded by this object. */
    private final Map<String, ValueShape> known = new HashMap<>();

    private final Map<Class<?>, ValueShape> ofInstances = new ConcurrentHashMap<>();

    /** The shape of all fields and elements; null if their declared types decide. */
    private @Nullable ValueShape anything;

    /** @param storedNames returns the name that replaces the one of a class or field, or null */
    public Shapes(Function<AnnotatedElement, @Nullable String> storedNames) {
        this.storedNames = storedNames;
    }

    /** Returns a shape for {@link JsonOut#copy}. */
    public static ValueShape anything() {
        Shapes shapes = new Shapes(element -> null);
        shapes.anything = new RuntimeShape(shapes);
        return shapes.anything;
    }

    /** Returns the class of a value. That of an enum value with a body is its enum. */
    public static Class<?> classOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }

    /** Returns the shape of the objects that this function creates. */
    public ValueShape ofState(Supplier<?> initial) {
        JavaType type = TYPES.constructType(initial.get().getClass());
        return derive(nameOf(type.getRawClass()), () -> object(type, "state", initial));
    }

    /** Returns a choice of these classes and of their permitted subtypes. */
    public ChoiceShape choice(String name, Collection<Class<?>> classes) {
        return derive("", () -> {
            ChoiceShape choice = new ChoiceShape(name, Object.class);
            classes.forEach(each -> addOptions(choice, TYPES.constructType(each)));
            return choice;
        });
    }

    /** Returns the shape of the last type argument with which a class implements an interface. */
    public ValueShape ofResult(Class<?> request, Class<?> contract) {
        return derive(
                "the result of " + request.getSimpleName(),
                () -> declared(argument(TYPES.constructType(request), contract, 1)));
    }

    /** Returns the first type argument with which a class implements an interface. */
    public static Class<?> targetOf(Class<?> request, Class<?> contract) {
        return argument(TYPES.constructType(request), contract, 0).getRawClass();
    }

    private static JavaType argument(JavaType type, Class<?> contract, int position) {
        return resolved(type.findSuperType(contract).containedTypeOrUnknown(position));
    }

    private static JavaType resolved(JavaType type) {
        return type instanceof ResolvedRecursiveType self ? self.getSelfReferencedType() : type;
    }

    ValueShape ofInstance(Object value) {
        return ofInstances.computeIfAbsent(
                classOf(value),
                type -> derive(
                        "", () -> exact(TYPES.constructType(containerOf(type).orElse(type)))));
    }

    private static Optional<Class<?>> containerOf(Class<?> type) {
        return CONTAINERS.stream().filter(each -> each.isAssignableFrom(type)).findFirst();
    }

    private synchronized <T extends ValueShape> T derive(String path, Supplier<T> shape) {
        try {
            return shape.get();
        } catch (UnstorableException e) {
            known.clear();
            throw e.in(path);
        }
    }

    String nameOf(Field field) {
        return Objects.requireNonNullElse(storedNames.apply(field), field.getName());
    }

    private String nameOf(Class<?> type) {
        return Objects.requireNonNullElse(storedNames.apply(type), type.getSimpleName());
    }

    private static String text(JavaType type, Function<Class<?>, String> names) {
        if (type.isArrayType()) {
            return text(type.getContentType(), names) + "[]";
        }
        List<String> arguments = resolved(type).getBindings().getTypeParameters().stream()
                .map(each -> text(each, names))
                .toList();
        return names.apply(type.getRawClass()) + (arguments.isEmpty() ? "" : "<" + String.join(",", arguments) + ">");
    }

    /** Returns the shape of a field or element, which can also hold subtypes. */
    private ValueShape declared(JavaType reference) {
        JavaType type = resolved(reference);
        Class<?> raw = type.getRawClass();
        if (anything != null) {
            return anything;
        } else if (raw.isEnum() || Modifier.isFinal(raw.getModifiers()) || isOfJava(raw)) {
            return exact(type);
        } else if (!raw.isSealed()) {
            throw openType(raw);
        }
        ChoiceShape choice = new ChoiceShape(text(type, this::nameOf), raw);
        ValueShape earlier = known.putIfAbsent("sealed " + text(type, Class::getName), choice);
        if (earlier != null) {
            return earlier;
        }
        addOptions(choice, type);
        return choice;
    }

    private static UnstorableException openType(Class<?> type) {
        return new UnstorableException(type.getName() + " can have subclasses, which would not be restored. Declare it"
                + " final or sealed, or use a record");
    }

    private void addOptions(ChoiceShape choice, JavaType type) {
        Class<?> raw = type.getRawClass();
        if (raw.isSealed() && !raw.isEnum()) {
            for (Class<?> subtype : raw.getPermittedSubclasses()) {
                addOptions(
                        choice,
                        subtype.getTypeParameters().length == 0
                                ? TYPES.constructType(subtype)
                                : TYPES.constructSpecializedType(type, subtype));
            }
        } else if (!raw.isEnum() && !type.isFinal() && (type.isAbstract() || choice.type != Object.class)) {
            throw openType(raw);
        }
        try {
            if (raw.isEnum() || !type.isAbstract()) {
                choice.add(nameOf(raw), exact(type));
            }
        } catch (UnstorableException e) {
            throw e.in(choice.step(nameOf(raw)));
        }
    }

    private static boolean isOfJava(Class<?> type) {
        return type.getName().startsWith("java.");
    }

    private ValueShape exact(JavaType type) {
        Class<?> raw = type.getRawClass();
        String key = text(type, Class::getName);
        String name = text(type, this::nameOf);
        ValueShape shape = known.containsKey(key) ? known.get(key) : ScalarShape.of(raw);
        Class<?> container = containerOf(raw).orElse(null);
        if (shape != null) {
            return shape;
        } else if (raw.isEnum()) {
            return new EnumShape(name, raw, this);
        } else if (raw.isArray()) {
            return new ArrayShape(name, raw, declared(type.getContentType()));
        } else if (container != null) {
            return new ContainerShape(
                    name,
                    raw,
                    IntStream.range(0, container.getTypeParameters().length)
                            .mapToObj(i -> declared(argument(type, container, i)))
                            .toList());
        }
        return object(type, key, null);
    }

    private ObjectShape object(JavaType type, String key, @Nullable Supplier<?> initial) {
        Class<?> raw = type.getRawClass();
        requireOwnClass(raw);
        try {
            ObjectShape shape = new ObjectShape(text(type, this::nameOf), raw, new ObjectFactory(raw, initial));
            known.put(key, shape);
            if (raw.isRecord()) {
                for (RecordComponent component : raw.getRecordComponents()) {
                    addField(shape, type, raw.getDeclaredField(component.getName()));
                }
                return shape;
            }
            for (JavaType owner = type; !owner.isJavaLangObject(); owner = owner.getSuperClass()) {
                requireOwnClass(owner.getRawClass());
                for (Field field : owner.getRawClass().getDeclaredFields()) {
                    addField(shape, owner, field);
                }
            }
            return shape;
        } catch (ReflectiveOperationException e) {
            throw new UnstorableException("Cannot inspect " + raw + ": " + e, e);
        }
    }

    private static void requireOwnClass(Class<?> type) {
        if (isOfJava(type)) {
            throw new UnstorableException(type.getName() + " cannot be stored here. Use your own class or record. Its"
                    + " fields can be primitives, strings, enums, java.time, and collections with type arguments");
        } else if (type.isHidden()
                || type.isAnonymousClass()
                || (type.isMemberClass() && !Modifier.isStatic(type.getModifiers()))) {
            throw new UnstorableException(
                    type.getName() + " is a lambda or an inner class. Use a record or a static class");
        }
    }

    private void addField(ObjectShape shape, JavaType owner, Field field) {
        if (Modifier.isStatic(field.getModifiers())) {
            return;
        }
        try {
            if (Modifier.isTransient(field.getModifiers()) || field.isSynthetic()) {
                throw new UnstorableException("a transient or captured field would be lost. Use an ordinary field");
            }
            ValueShape content = declared(TYPES.resolveMemberType(field.getGenericType(), owner.getBindings()));
            shape.add(nameOf(field), ObjectFactory.opened(field, owner.getRawClass()), content);
        } catch (UnstorableException e) {
            throw e.in("." + field.getName());
        }
    }
}
