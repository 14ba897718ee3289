package io.jangada.verify.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchRule;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the architecture rules on the built modules. */
final class HouseRulesTest {
    private static final JavaClasses HOUSE = HouseClasses.ofAllModules();

    static Stream<Named<ArchRule>> rules() {
        return Stream.of(
                Named.of("the core uses only basic Java packages", HouseRules.CORE_USES_ALMOST_NOTHING),
                Named.of("module dependencies", HouseRules.MODULE_ARROWS),
                Named.of("package order of the core", HouseRules.CORE_PACKAGE_ORDER),
                Named.of("package order of the storage module", HouseRules.STORAGE_PACKAGE_ORDER),
                Named.of("package order of the node", HouseRules.NODE_PACKAGE_ORDER),
                Named.of("no foreign fields in the node", NodeShapeRules.NO_FOREIGN_FIELDS),
                Named.of("no late callbacks in the node", NodeShapeRules.NO_LATE_CALLBACKS),
                Named.of("no thread-locals", NodeShapeRules.NO_THREAD_LOCALS),
                Named.of("no part knows the node", NodeShapeRules.NO_PART_KNOWS_THE_NODE),
                Named.of("the loop knows no duty", NodeShapeRules.THE_LOOP_KNOWS_NO_DUTY),
                Named.of("one rule starts automatic transfers", HouseRules.ONE_RULE_STARTS_TRANSFERS),
                Named.of("no package cycles", HouseRules.NO_PACKAGE_CYCLES),
                Named.of("few fields", HouseRules.FEW_FIELDS),
                Named.of("no meaningless class names", HouseRules.NO_EMPTY_NAMES),
                Named.of("unique class names", HouseRules.UNIQUE_NAMES),
                Named.of("no standard streams", HouseRules.NO_STANDARD_STREAMS),
                Named.of("no sleep", HouseRules.NO_SLEEP),
                Named.of("no classes by name", HouseRules.NO_CLASSES_BY_NAME),
                Named.of("no other logging", HouseRules.NO_OTHER_LOGGING));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void allModulesFollowTheRule(ArchRule rule) {
        rule.check(HOUSE);
    }

    /** Some records have their own method to start faster. It must not miss a component that is added later. */
    @Test
    void theEqualsMethodOfARecordComparesAllComponents() {
        int checked = 0;
        for (JavaClass type : HOUSE) {
            if (type.isRecord()) {
                Set<String> compared = type.getMethod("equals", Object.class).getFieldAccesses().stream()
                        .map(access -> access.getTarget().getName())
                        .collect(Collectors.toSet());
                if (!compared.isEmpty()) {
                    assertThat(type.getFields())
                            .filteredOn(field -> !field.getModifiers().contains(JavaModifier.STATIC))
                            .allMatch(field -> compared.contains(field.getName()));
                    checked++;
                }
            }
        }
        assertThat(checked).isPositive();
    }

    /** A rule that sees no classes always passes, so this test requires classes of every module. */
    @Test
    void everyModuleIsChecked() {
        Set<HouseModule> seen = HOUSE.stream()
                .map(JavaClass::getPackageName)
                .flatMap(name -> HouseModule.ofPackage(name).stream())
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(seen).containsExactlyElementsOf(EnumSet.complementOf(EnumSet.of(HouseModule.ETCD)));
    }
}
