package io.jangada.verify.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import io.jangada.verify.SourceTree;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the exported types with the user manual. */
final class ExportsTest {
    /**
     * JUnit loads the first type for {@code WithJangada}. Other modules of ours use the rest, which depend on the
     * internals of their packages.
     */
    private static final List<String> PUBLIC_FOR_OUR_CODE =
            List.of("JangadaExtension", "ExtensionCodec", "LogInspection", "MemberLookup");

    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`.*?`");
    private static final Set<String> PACKAGES = HouseClasses.exportedPackages();
    private static final List<JavaClass> EXPORTED =
            HouseClasses.ofAllModules().stream().filter(ExportsTest::isExported).toList();

    private static boolean isExported(JavaClass type) {
        return isVisible(type)
                && type.getEnclosingClass()
                        .map(ExportsTest::isExported)
                        .orElse(PACKAGES.contains(type.getPackageName()));
    }

    private static boolean isVisible(HasModifiers element) {
        return element.getModifiers().contains(JavaModifier.PUBLIC)
                || element.getModifiers().contains(JavaModifier.PROTECTED);
    }

    private static Stream<JavaMember> members(JavaClass type) {
        return type.getAllMembers().stream().filter(ExportsTest::isVisible);
    }

    private static String page(String name) {
        return SourceTree.read(SourceTree.root().resolve("docs/library").resolve(name));
    }

    /** A nested type counts with its enclosing type. Exceptions need no page, because the Javadoc names them. */
    @Test
    void theManualNamesOrNeedsEachExportedType() {
        Set<String> shown = SourceTree.files(".md").stream()
                .filter(page -> SourceTree.isUserPage(SourceTree.root(), page))
                .flatMap(page -> CODE.matcher(SourceTree.read(page)).results())
                .flatMap(code -> Stream.of(code.group().split("\\W+")))
                .collect(Collectors.toSet());
        Queue<JavaClass> needed = EXPORTED.stream()
                .filter(type -> type.isAssignableTo(Throwable.class)
                        || (type.isTopLevelClass() && shown.contains(type.getSimpleName())))
                .collect(Collectors.toCollection(ArrayDeque::new));
        Set<JavaClass> others = new HashSet<>(EXPORTED);
        while (!needed.isEmpty()) {
            JavaClass type = needed.remove();
            if (others.remove(type)) {
                needed.addAll(type.getAllClassesSelfIsAssignableTo());
                needed.addAll(type.getPermittedSubclasses().orElse(Set.of()));
                members(type).forEach(member -> needed.addAll(member.getAllInvolvedRawTypes()));
                others.stream()
                        .filter(each -> each.getName().startsWith(type.getName() + "$"))
                        .forEach(needed::add);
            }
        }
        assertThat(others.stream().filter(JavaClass::isTopLevelClass).map(JavaClass::getSimpleName))
                .as("exported types that the manual does not need; move them to an internal package")
                .containsExactlyInAnyOrderElementsOf(PUBLIC_FOR_OUR_CODE);
    }

    @Test
    void theManualAndTheJavadocMarkTheSamePackagesAsLowLevel() {
        String[] parts = page("README.md").split("## Low-level packages");
        List<String> checked = new ArrayList<>();
        for (Path file : SourceTree.files("package-info.java")) {
            String source = SourceTree.read(file);
            String name = source.replaceFirst("(?s).*\npackage ([\\w.]+);.*", "$1");
            if (PACKAGES.contains(name) && file.toString().contains("src/main/")) {
                assertThat(parts[source.contains("Low-level API") ? 1 : 0]).contains("`" + name + "`");
                checked.add(name);
            }
        }
        assertThat(checked).contains("io.jangada.api", "io.jangada.core");
    }

    /** The page for users of other libraries names types and members of ours in the column "Jangada". */
    @Test
    void theApiHasTheNamesInComparisons() {
        String api = EXPORTED.stream()
                .flatMap(type -> Stream.concat(
                        Stream.of(type.getName()), members(type).map(each -> type.getName() + "." + each.getName())))
                .collect(Collectors.joining("\n", "", "\n"))
                .replace('$', '.');
        Pattern name = Pattern.compile("`([A-Z][\\w.]+)`");
        List<String> names = new ArrayList<>();
        int column = 0;
        for (String line : page("coming-from.md").split("\n", -1)) {
            List<String> cells = List.of(line.split(" \\| ?", -1));
            column = cells.contains("Jangada") ? cells.indexOf("Jangada") : column;
            name.matcher(line.startsWith("| ") ? cells.get(column) : "")
                    .results()
                    .forEach(match -> names.add(match.group(1)));
        }
        assertThat(names).hasSizeGreaterThan(50);
        assertThat(names).filteredOn(each -> !api.contains("." + each + "\n")).isEmpty();
    }
}
