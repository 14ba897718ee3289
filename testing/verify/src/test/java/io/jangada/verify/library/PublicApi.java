package io.jangada.verify.library;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.jangada.verify.SourceTree;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists what programs can use of the exported packages of the published modules: types, supertypes, fields,
 * constructors and methods. Each line starts with the name of the type.
 */
final class PublicApi {
    /** Follows the name of a type that classes of users may extend or implement. */
    static final String EXTENDABLE = " can be extended";
    /** Stands between such a type and a method without a body, which those classes must have. */
    static final String ABSTRACT = " must implement ";

    /** Stands between a sealed type and all its subtypes, or a record and all its components. Patterns name them. */
    static final String CLOSED = " consists of ";

    private static final String GENERATED_MODULE = "etcd-proto";
    /** An export without {@code to}, that is, to all modules. */
    private static final Pattern EXPORT = Pattern.compile("exports ([\\w.]+);");

    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");

    private final TreeSet<String> lines = new TreeSet<>();

    private PublicApi() {}

    static Set<String> ofPublishedModules() {
        PublicApi api = new PublicApi();
        for (Path descriptor : SourceTree.files("module-info.java")) {
            Path module = descriptor.resolveSibling("../../..").normalize();
            if (!SourceTree.read(module.resolve("pom.xml")).contains("<maven.deploy.skip>true")) {
                EXPORT.matcher(SourceTree.read(descriptor)).results().forEach(export -> {
                    if (module.endsWith(GENERATED_MODULE)) {
                        api.addGeneratedPackage(export.group(1));
                    } else {
                        api.addPackage(module.resolve("src/main/java"), export.group(1));
                    }
                });
            }
        }
        return api.lines;
    }

    static Set<String> of(Class<?> type) {
        PublicApi api = new PublicApi();
        api.addType(type);
        return api.lines;
    }

    private void addPackage(Path sources, String name) {
        Path folder = sources.resolve(name.replace('.', '/'));
        for (String file : Objects.requireNonNull(folder.toFile().list(), name)) {
            // Hidden classes are not loaded, because those of the starter need Spring.
            if (file.endsWith(".java") && SourceTree.read(folder.resolve(file)).contains("\npublic ")) {
                addType(load(name + "." + file.replace(".java", "")));
            }
        }
    }

    /**
     * Adds the fields of messages, the calls of services and the constants of enums. The generator derives all other
     * members from these.
     */
    private void addGeneratedPackage(String name) {
        // Reading the classes of gRPC and Protobuf too would take seconds.
        JavaClasses generated = ArchConfiguration.withThreadLocalScope(configuration -> {
            configuration.setResolveMissingDependenciesFromClassPath(false);
            return new ClassFileImporter().importPackages(name);
        });
        for (JavaClass each : generated) {
            Class<?> type = load(each.getName());
            if (type.isInterface()) {
                members(new Method[0], type.getDeclaredMethods()).forEach(method -> add(type, signature(method)));
            }
            each.getEnumConstants().forEach(constant -> add(type, "." + constant.name() + ": static"));
        }
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, PublicApi.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("The sources have the class " + name + ", but the build lacks it.", e);
        }
    }

    private void addType(Class<?> type) {
        if (!visible(type.getModifiers())) {
            return;
        }
        add(type, kind(type));
        for (Class<?> parent : parents(type)) {
            add(type, " is a " + parent.getName());
        }
        if (extendable(type)) {
            add(type, EXTENDABLE);
        }
        if (type.isRecord()) {
            add(
                    type,
                    CLOSED
                            + Stream.of(type.getRecordComponents())
                                    .map(RecordComponent::getName)
                                    .toList());
        } else if (type.isSealed() && !type.isEnum()) {
            add(
                    type,
                    CLOSED
                            + Stream.of(type.getPermittedSubclasses())
                                    .map(Class::getSimpleName)
                                    .sorted()
                                    .toList());
        }
        members(type.getFields(), type.getDeclaredFields())
                .forEach(field ->
                        add(type, "." + field.getName() + modifiers(field) + " " + name(field.getGenericType())));
        members(new Constructor<?>[0], type.getDeclaredConstructors())
                .forEach(constructor -> add(
                        type,
                        "(" + parameters(constructor) + ")" + modifiers(constructor) + checkedExceptions(constructor)));
        // Only subclasses can use protected methods. The hidden methods of a final class may need absent libraries.
        Method[] declared = Modifier.isFinal(type.getModifiers()) ? new Method[0] : type.getDeclaredMethods();
        members(type.getMethods(), declared).forEach(method -> addMethod(type, method));
        for (Class<?> nested : type.getDeclaredClasses()) {
            addType(nested);
        }
    }

    private void addMethod(Class<?> type, Method method) {
        if (method.isBridge() || OF_EVERY_OBJECT.contains(method.getName())) {
            return;
        }
        add(type, signature(method));
        if (Modifier.isAbstract(method.getModifiers()) && extendable(type)) {
            add(type, ABSTRACT + call(method));
        }
    }

    private static String signature(Method method) {
        return "." + call(method) + modifiers(method) + " " + name(method.getGenericReturnType())
                + checkedExceptions(method);
    }

    private static String call(Method method) {
        return method.getName() + "(" + parameters(method) + ")";
    }

    private void add(Class<?> type, String line) {
        lines.add(type.getName() + line);
    }

    private static String kind(Class<?> type) {
        String kind = type.isAnnotation()
                ? "annotation"
                : type.isInterface() ? "interface" : type.isEnum() ? "enum" : type.isRecord() ? "record" : "class";
        return " is " + kind + " with " + type.getTypeParameters().length + " type parameters";
    }

    /** Returns the visible types that a value of this type can be assigned to, direct and indirect ones. */
    private static Set<Class<?>> parents(Class<?> type) {
        Set<Class<?>> parents = new HashSet<>();
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
                .forEach(parent -> {
                    if (visible(parent.getModifiers()) && parent != Object.class) {
                        parents.add(parent);
                    }
                    parents.addAll(parents(parent));
                });
        return parents;
    }

    private static boolean extendable(Class<?> type) {
        return !type.isSealed()
                && !Modifier.isFinal(type.getModifiers())
                && (type.isInterface()
                        || Arrays.stream(type.getDeclaredConstructors())
                                .anyMatch(each -> visible(each.getModifiers())));
    }

    /** Returns the public members, inherited ones too, and the protected ones, without those of Java's classes. */
    private static <M extends Member> Stream<M> members(M[] all, M[] declared) {
        return Stream.concat(Arrays.stream(all), Arrays.stream(declared))
                .distinct()
                .filter(member -> visible(member.getModifiers()) && !member.isSynthetic())
                .filter(member -> member.getDeclaringClass().isInterface()
                        || !member.getDeclaringClass().getName().startsWith("java."));
    }

    private static boolean visible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static String modifiers(Member member) {
        int modifiers = member.getModifiers();
        return ":" + (Modifier.isProtected(modifiers) ? " protected" : "")
                + (Modifier.isStatic(modifiers) ? " static" : "");
    }

    private static String parameters(Executable executable) {
        return Arrays.stream(executable.getGenericParameterTypes())
                .map(PublicApi::name)
                .collect(Collectors.joining(", "));
    }

    private static String checkedExceptions(Executable executable) {
        return Arrays.stream(executable.getExceptionTypes())
                .filter(each -> !RuntimeException.class.isAssignableFrom(each))
                .map(each -> " throws " + each.getName())
                .sorted()
                .collect(Collectors.joining());
    }

    private static String name(Type type) {
        return type.getTypeName();
    }
}
