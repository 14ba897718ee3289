package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objenesis.ObjenesisStd;

/** Creates the instances of a record or class. */
final class ObjectFactory {
    private final Class<?> type;
    private final @Nullable Constructor<?> constructor;
    private final @Nullable Supplier<?> blank;

    /** True if a new instance has the values of its field initializers. */
    final boolean initializes;

    /** @param initial creates the state; null for other classes */
    ObjectFactory(Class<?> type, @Nullable Supplier<?> initial) throws ReflectiveOperationException {
        this.type = type;
        Class<?>[] parameters = type.isRecord()
                ? Stream.of(type.getRecordComponents())
                        .map(RecordComponent::getType)
                        .toArray(Class<?>[]::new)
                : new Class<?>[0];
        this.constructor = Stream.of(type.getDeclaredConstructors())
                .filter(each -> Arrays.equals(each.getParameterTypes(), parameters) && each.trySetAccessible())
                .findAny()
                .orElse(null);
        this.initializes = initial != null || (!type.isRecord() && constructor != null);
        Object singleton = initial == null ? singletonOf(type) : null;
        if (singleton != null) {
            this.blank = () -> singleton;
        } else if (type.isRecord()) {
            this.blank = initial;
            opened(type.getDeclaredConstructor(parameters), type);
        } else {
            this.blank = initializes ? initial : new ObjenesisStd(false).getInstantiatorOf(type)::newInstance;
        }
    }

    /** Returns the instance of a Kotlin {@code object}, which programs compare by identity, or null. */
    private static @Nullable Object singletonOf(Class<?> type) throws IllegalAccessException {
        Object instance = null;
        for (Field field : type.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers())) {
                return null;
            } else if (field.getName().equals("INSTANCE") && field.getType() == type) {
                instance = opened(field, type).get(null);
            }
        }
        return instance;
    }

    static <T extends AccessibleObject> T opened(T member, Class<?> owner) {
        if (!member.trySetAccessible()) {
            throw new UnstorableException("its module hides it. Add \"opens " + owner.getPackageName()
                    + " to io.jangada.objects;\" to module-info.java");
        }
        return member;
    }

    /** Returns an instance without stored values. */
    Object initial() {
        return blank != null ? blank.get() : create();
    }

    Object create(@Nullable Object... components) {
        try {
            return requireNonNull(constructor).newInstance(components);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof VirtualMachineError error) {
                throw error;
            }
            throw new UnstorableException(
                    "the constructor of " + type.getName() + " throws " + e.getCause()
                            + ". It must accept all stored values, and null or 0 for an added field",
                    e);
        }
    }
}
