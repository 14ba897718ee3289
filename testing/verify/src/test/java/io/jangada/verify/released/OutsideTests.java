package io.jangada.verify.released;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the tests of a build that use the product from outside: through exported packages, the command line or the
 * network. It follows the calls from each test through the other test classes and the examples.
 *
 * <p>{@code .ci/released-tests} runs this file as a script, so it uses no other class of the project.
 */
final class OutsideTests {
    private static final String COMMAND_LINE = "io.jangada.cli.Main.run";
    private static final String JUNIT = "org.junit.jupiter.";
    private static final String TEST = JUNIT + "(api.(Test|TestFactory|RepeatedTest)|params.ParameterizedTest)";
    private static final String LIFE_CYCLE = JUNIT + "api.(Before|After)(Each|All)";
    /** These methods examine the classes or the sources of the product, so they use internals without naming them. */
    private static final Pattern EXAMINATION = Pattern.compile(String.join(
            "|",
            "java.lang.reflect.\\w+.setAccessible",
            "java.lang.Class.get(Declared)?(Methods|Fields|RecordComponents)",
            "(java.lang.module|com.tngtech.archunit).*",
            ".*\\.SourceTree.files",
            ".*\\.DefectiveCopy.\\w+",
            ".*\\.GroupNamesTest.eachLogStatement\\w+"));

    private final JavaClasses classes;
    private final Set<String> exported;
    private final Predicate<JavaClass> userCode;
    private final Map<JavaCodeUnit, Uses> uses = new HashMap<>();

    OutsideTests(JavaClasses classes, Set<String> exported, Predicate<JavaClass> userCode) {
        this.classes = classes;
        this.exported = exported;
        this.userCode = type -> classes.contain(type.getName()) && userCode.test(type);
    }

    /** Prints a line for each test of the build in this folder: its name, and the first internal that it uses. */
    public static void main(String[] args) throws IOException {
        ofBuild(Path.of(args[0]))
                .internals()
                .forEach((test, used) ->
                        System.out.println(test + used.map(" "::concat).orElse("")));
    }

    private static OutsideTests ofBuild(Path root) throws IOException {
        List<Path> folders;
        try (Stream<Path> found =
                Files.find(root, 4, (path, any) -> path.toString().matches(".*/target/(test-)?classes"))) {
            folders = found.toList();
        }
        Set<String> exported = new HashSet<>();
        for (Path folder : folders) {
            Path descriptor = folder.resolve("module-info.class");
            if (Files.exists(descriptor)) {
                ModuleDescriptor.read(ByteBuffer.wrap(Files.readAllBytes(descriptor))).exports().stream()
                        .filter(export -> !export.isQualified())
                        .forEach(export -> exported.add(export.source()));
            }
        }
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        return new OutsideTests(
                new ClassFileImporter().importPaths(folders),
                exported,
                type -> type.getPackageName().matches("io\\.jangada\\.(examples|ports|seeds)")
                        || type.getSource().orElseThrow().getUri().getPath().contains("/target/test-classes/"));
    }

    /** Maps each test, in the form {@code package.Class#method}, to the first internal that it uses. */
    Map<String, Optional<String>> internals() {
        Map<String, Optional<String>> tests = new TreeMap<>();
        for (JavaClass type : classes) {
            if (userCode.test(type) && !type.getModifiers().contains(JavaModifier.ABSTRACT)) {
                for (JavaMethod method : type.getAllMethods()) {
                    if (annotated(method, TEST)) {
                        tests.put(type.getName() + "#" + method.getName(), firstInternal(startOf(type, method)));
                    }
                }
            }
        }
        return tests;
    }

    /** Returns the types that JUnit loads and the code that it calls to run this test. */
    private Uses startOf(JavaClass type, JavaMethod test) {
        Uses start = new Uses();
        start.name(type.getName() + "." + test.getName());
        start.member(test);
        Set<String> sources = test.tryGetAnnotationOfType(JUNIT + "params.provider.MethodSource")
                .map(source -> source.get("value").orElse(null) instanceof String[] names && names.length > 0
                        ? Set.of(names)
                        : Set.of(test.getName()))
                .orElse(Set.of());
        for (JavaClass each = type;
                each != null;
                each = each.getEnclosingClass().orElse(null)) {
            each.getConstructors().forEach(start::member);
            each.getFields().forEach(field -> start.type(field.getRawType()));
            each.getMethods().forEach(start::signature);
            each.getAllMethods().stream()
                    .filter(method -> annotated(method, LIFE_CYCLE) || sources.contains(method.getName()))
                    .forEach(start::member);
        }
        return start;
    }

    private Optional<String> firstInternal(Uses start) {
        Set<JavaCodeUnit> seen = new HashSet<>();
        Deque<Uses> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty()) {
            Uses next = open.poll();
            if (!next.internals.isEmpty()) {
                return next.internals.stream().sorted().findFirst();
            }
            next.calls.stream().filter(seen::add).forEach(code -> open.add(uses.computeIfAbsent(code, this::usesOf)));
        }
        return Optional.empty();
    }

    private Uses usesOf(JavaCodeUnit code) {
        Uses found = new Uses();
        found.signature(code);
        code.getReferencedClassObjects().forEach(object -> found.type(object.getRawType()));
        code.getInstanceofChecks().forEach(check -> found.type(check.getRawType()));
        code.getTryCatchBlocks().forEach(block -> block.getCaughtThrowables().forEach(found::type));
        for (JavaAccess<?> access : code.getAccessesFromSelf()) {
            AccessTarget target = access.getTarget();
            String name = target.getOwner().getName() + "." + target.getName();
            if (!name.equals(COMMAND_LINE)) {
                found.name(name);
                found.type(target.getOwner());
                target.resolveMember().ifPresent(found::member);
            }
        }
        JavaClass owner = code.getOwner();
        if (code instanceof JavaConstructor && hasParent(owner)) {
            // The product or a library can call these methods through the parent.
            owner.getAllRawInterfaces().forEach(found::type);
            owner.getAllMethods().stream()
                    .filter(method -> userCode.test(method.getOwner()) && !annotated(method, TEST))
                    .forEach(found::member);
        }
        return found;
    }

    private static boolean hasParent(JavaClass type) {
        return !type.getRawInterfaces().isEmpty()
                || type.getAllRawSuperclasses().size() > 1;
    }

    private static boolean annotated(JavaMethod method, String pattern) {
        return method.getAnnotations().stream()
                .anyMatch(annotation -> annotation.getRawType().getName().matches(pattern));
    }

    private static boolean visible(HasModifiers element) {
        return element.getModifiers().contains(JavaModifier.PUBLIC)
                || element.getModifiers().contains(JavaModifier.PROTECTED);
    }

    /** The internals of the product that some code names, and the code of users that it calls. */
    private final class Uses {
        final List<String> internals = new ArrayList<>();
        final List<JavaCodeUnit> calls = new ArrayList<>();

        void name(String name) {
            if (EXAMINATION.matcher(name).matches()) {
                internals.add(name);
            }
        }

        void signature(JavaCodeUnit code) {
            code.getRawParameterTypes().forEach(this::type);
            type(code.getRawReturnType());
        }

        void type(JavaClass typeOrArray) {
            JavaClass type = typeOrArray.getBaseComponentType();
            if (userCode.test(type)) {
                type.getStaticInitializer().ifPresent(calls::add);
            } else if (classes.contain(type.getName())
                    && !(visible(type) && exported.contains(type.getPackageName()))) {
                internals.add(type.getName());
            }
        }

        void member(JavaMember member) {
            JavaClass owner = member.getOwner();
            if (userCode.test(owner)) {
                type(owner);
                if (member instanceof JavaCodeUnit code) {
                    calls.add(code);
                }
            } else if (classes.contain(owner.getName()) && !visible(member)) {
                internals.add(owner.getName() + "." + member.getName());
            }
        }
    }
}
