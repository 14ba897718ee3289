package io.jangada.verify.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.GeneralCodingRules;
import io.jangada.core.event.Event;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The architecture rules that class files can show. {@link HouseRulesTest} applies them to the built modules. */
final class HouseRules {
    static final int MAX_FIELDS = 25;
    static final int MAX_MUTABLE_FIELDS = 17;

    /**
     * The exported packages whose classes only connect the packages below them. Those packages may use the records,
     * interfaces and exceptions of their facade, so that they need no copies of them.
     */
    static final Set<String> FACADES = Set.of("io.jangada.node", "io.jangada.storage");

    /** This package has the plans, the scheduler and the events of the simulator, which all its parts use. */
    static final String SIMULATOR = "io.jangada.testkit.sim";

    /** The packages of the core from top to bottom. A package may use packages of its own line and of later lines. */
    static final List<Set<String>> CORE_ORDER = List.of(
            Set.of("io.jangada.core.protocol"),
            Set.of("io.jangada.core"),
            Set.of("io.jangada.core.role"),
            Set.of(
                    "io.jangada.core.log",
                    "io.jangada.core.quorum",
                    "io.jangada.core.membership",
                    "io.jangada.core.election",
                    "io.jangada.core.replication",
                    "io.jangada.core.read",
                    "io.jangada.core.repair",
                    "io.jangada.core.snapshot"),
            Set.of("io.jangada.core.event"),
            Set.of("io.jangada.core.trace", "io.jangada.core.step"),
            Set.of("io.jangada.core.message"),
            Set.of("io.jangada.core.config", "io.jangada.core.notice"),
            Set.of("io.jangada.core.internal"),
            Set.of("io.jangada.core.model"));

    /**
     * The packages of the storage module from top to bottom. A package may use packages of its own line and of later
     * lines.
     */
    static final List<Set<String>> STORAGE_ORDER = List.of(
            Set.of("io.jangada.storage"),
            Set.of("io.jangada.storage.inspect", "io.jangada.storage.shared", "io.jangada.storage.snapshot"),
            Set.of("io.jangada.storage.log"),
            Set.of("io.jangada.storage.recovery"),
            Set.of("io.jangada.storage.index", "io.jangada.storage.segment"),
            Set.of("io.jangada.storage.format"),
            Set.of("io.jangada.storage.file"),
            Set.of("io.jangada.storage.device"),
            Set.of("io.jangada.storage.disk"));

    /** The packages of the node from top to bottom. A package may use packages of its own line and of later lines. */
    static final List<Set<String>> NODE_ORDER = List.of(
            Set.of("io.jangada.node"),
            Set.of("io.jangada.node.host"),
            Set.of("io.jangada.node.running"),
            Set.of("io.jangada.node.loop"),
            Set.of("io.jangada.node.repair"),
            Set.of("io.jangada.node.leadership", "io.jangada.node.restore", "io.jangada.node.time"),
            Set.of("io.jangada.node.life"),
            Set.of("io.jangada.node.apply", "io.jangada.node.bootstrap"),
            Set.of("io.jangada.node.disk"),
            Set.of("io.jangada.node.compare"),
            Set.of("io.jangada.node.folder"),
            Set.of("io.jangada.node.request"),
            Set.of("io.jangada.node.duty"),
            Set.of("io.jangada.node.memory", "io.jangada.node.observe", "io.jangada.node.thread"));

    /** An allow-list, so that packages which Java or a library adds later are forbidden too. */
    static final ArchRule CORE_USES_ALMOST_NOTHING = classes()
            .that()
            .resideInAPackage("io.jangada.core..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.jangada.core..", "java.lang", "java.util", "java.util.function", "org.jspecify.annotations")
            .because("the core has no threads, clocks, I/O, logging or randomness of its own");

    static final ArchRule MODULE_ARROWS = classes()
            .that()
            .resideInAPackage("io.jangada..")
            .should(new UseOnlyAllowedModules())
            .because("only the bundle, the server and tests connect the modules");

    static final ArchRule CORE_PACKAGE_ORDER = classes()
            .that()
            .resideInAPackage("io.jangada.core..")
            .should(new KeepThePackageOrder(CORE_ORDER))
            .because("a reader needs only the packages below to understand a package of the core");

    static final ArchRule STORAGE_PACKAGE_ORDER = classes()
            .that()
            .resideInAPackage("io.jangada.storage..")
            .should(new KeepThePackageOrder(STORAGE_ORDER))
            .because("the file formats must not depend on the code that uses them");

    static final ArchRule NODE_PACKAGE_ORDER = classes()
            .that()
            .resideInAPackage("io.jangada.node..")
            .should(new KeepThePackageOrder(NODE_ORDER))
            .because("duties and workers do not know the loop, and the loop does not know about hosts");

    /** {@code GroupOperation.Transfer} is the call of {@code transferLeadership} by a user. */
    static final ArchRule ONE_RULE_STARTS_TRANSFERS = noClasses()
            .that()
            .resideInAPackage("io.jangada.node..")
            .and()
            .doNotHaveFullyQualifiedName("io.jangada.node.leadership.AutomaticTransfers")
            .and()
            .doNotHaveFullyQualifiedName("io.jangada.node.request.GroupOperation$Transfer")
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "a constructor of Event.Transfer is the target",
                    access -> access.getTargetOwner().isEquivalentTo(Event.Transfer.class)
                            && access.getName().equals("<init>")))
            .because("a new cause of transfers is a TransferReason, so that it checks its successor and pauses");

    static final ArchRule NO_PACKAGE_CYCLES = slices().matching("io.jangada.(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(
                    DescribedPredicate.alwaysTrue(),
                    DescribedPredicate.describe("shared by a facade", HouseRules::isSharedByFacade));

    static final ArchRule FEW_FIELDS = classes()
            .that()
            .resideInAPackage("io.jangada..")
            .should(new HaveFewFields())
            .because("a class with more fields has more than one responsibility");

    static final ArchRule NO_EMPTY_NAMES = noClasses()
            .that()
            .resideInAPackage("io.jangada..")
            .should()
            .haveNameMatching(".*(Manager|Util|Utils|Helper|Impl)(\\$.*)?")
            .because("such a name does not say what the class does");

    static final ArchRule UNIQUE_NAMES = classes()
            .that()
            .resideInAPackage("io.jangada..")
            .and()
            .areTopLevelClasses()
            .and()
            .doNotHaveSimpleName("package-info")
            .should(new HaveAUniqueName())
            .because("a name in a page, a log line or a stack trace must lead to one class");

    static final ArchRule NO_STANDARD_STREAMS = noClasses()
            .that()
            .resideInAPackage("io.jangada..")
            .and()
            .resideOutsideOfPackages(
                    "io.jangada.cli..",
                    "io.jangada.server.command..",
                    "io.jangada.labs.command..",
                    "io.jangada.examples..")
            .should(GeneralCodingRules.ACCESS_STANDARD_STREAMS)
            .because("only the command line and the examples write to the terminal; everything else logs or throws");

    static final ArchRule NO_SLEEP = noClasses()
            .that()
            .resideInAPackage("io.jangada..")
            .should()
            .callMethod(Thread.class, "sleep", long.class)
            .because("threads wait for a signal and do not poll");

    static final ArchRule NO_OTHER_LOGGING =
            GeneralCodingRules.NO_CLASSES_SHOULD_USE_JAVA_UTIL_LOGGING.because("all modules log through SLF4J");

    /**
     * {@code BlockChannel} looks for an optional class of the JDK, and {@code forName(Module, String)} is for the JDK's
     * modules too.
     */
    static final ArchRule NO_CLASSES_BY_NAME = noClasses()
            .that()
            .resideInAPackage("io.jangada..")
            .and()
            .doNotHaveSimpleName("BlockChannel")
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "it loads a class by its name",
                    access -> access.getTarget()
                            .getFullName()
                            .matches(".*(Class\\.forName|\\.loadClass)\\(java.lang.String.*")))
            .because("minimizeJar removes a class that only a string names");

    private HouseRules() {}

    private static boolean isSharedByFacade(JavaClass type) {
        JavaClass target = type.getBaseComponentType();
        if (target.getPackageName().equals(SIMULATOR)) {
            return !Set.of("Simulation", "SeedRun").contains(target.getSimpleName());
        }
        return FACADES.contains(target.getPackageName())
                && (target.isRecord() || target.isInterface() || target.isAssignableTo(Exception.class));
    }

    private static final class UseOnlyAllowedModules extends ArchCondition<JavaClass> {
        UseOnlyAllowedModules() {
            super("use only the modules that HouseModule allows");
        }

        @Override
        public void check(JavaClass item, ConditionEvents events) {
            Optional<HouseModule> from = HouseModule.ofPackage(item.getPackageName());
            if (from.isEmpty()) {
                events.add(
                        SimpleConditionEvent.violated(item, item.getName() + " belongs to no module in HouseModule"));
                return;
            }
            for (Dependency dependency : item.getDirectDependenciesFromSelf()) {
                HouseModule.ofPackage(dependency
                                .getTargetClass()
                                .getBaseComponentType()
                                .getPackageName())
                        .filter(to -> !from.get().mayUse(to))
                        .ifPresent(to -> events.add(SimpleConditionEvent.violated(
                                dependency, from.get() + " may not use " + to + ": " + dependency.getDescription())));
            }
        }
    }

    private static final class KeepThePackageOrder extends ArchCondition<JavaClass> {
        private final List<Set<String>> order;

        KeepThePackageOrder(List<Set<String>> order) {
            super("use only packages further down in " + order);
            this.order = order;
        }

        @Override
        public void check(JavaClass item, ConditionEvents events) {
            String from = item.getPackageName();
            int height = height(from);
            if (height < 0) {
                events.add(SimpleConditionEvent.violated(
                        item, item.getName() + " is in a package without a position in the order"));
                return;
            }
            for (Dependency dependency : item.getDirectDependenciesFromSelf()) {
                String to = dependency.getTargetClass().getBaseComponentType().getPackageName();
                if (!to.equals(from)
                        && height(to) >= 0
                        && height(to) < height
                        && !isSharedByFacade(dependency.getTargetClass())) {
                    events.add(SimpleConditionEvent.violated(
                            dependency, from + " may not use " + to + ": " + dependency.getDescription()));
                }
            }
        }

        private int height(String packageName) {
            for (int i = 0; i < order.size(); i++) {
                if (order.get(i).contains(packageName)) {
                    return i;
                }
            }
            return -1;
        }
    }

    private static final class HaveAUniqueName extends ArchCondition<JavaClass> {
        private Map<String, List<JavaClass>> byName = Map.of();

        HaveAUniqueName() {
            super("have a name of their own");
        }

        @Override
        public void init(Collection<JavaClass> all) {
            byName = all.stream().collect(Collectors.groupingBy(JavaClass::getSimpleName));
        }

        @Override
        public void check(JavaClass item, ConditionEvents events) {
            for (JavaClass other : byName.getOrDefault(item.getSimpleName(), List.of())) {
                if (!other.equals(item)) {
                    events.add(SimpleConditionEvent.violated(
                            item, item.getName() + " has the name of " + other.getName()));
                }
            }
        }
    }

    private static final class HaveFewFields extends ArchCondition<JavaClass> {
        HaveFewFields() {
            super("have at most " + MAX_FIELDS + " fields, " + MAX_MUTABLE_FIELDS + " of them not final");
        }

        @Override
        public void check(JavaClass item, ConditionEvents events) {
            List<JavaField> fields =
                    item.getAllFields().stream().filter(HaveFewFields::counts).toList();
            long mutable = fields.stream()
                    .filter(field -> !field.getModifiers().contains(JavaModifier.FINAL))
                    .count();
            if (fields.size() > MAX_FIELDS || mutable > MAX_MUTABLE_FIELDS) {
                events.add(SimpleConditionEvent.violated(
                        item, item.getName() + " has " + fields.size() + " fields, " + mutable + " of them not final"));
            }
        }

        private static boolean counts(JavaField field) {
            Set<JavaModifier> modifiers = field.getModifiers();
            boolean constant = modifiers.contains(JavaModifier.STATIC) && modifiers.contains(JavaModifier.FINAL);
            boolean own = field.getOwner().getPackageName().startsWith("io.jangada");
            return own && !constant && !modifiers.contains(JavaModifier.SYNTHETIC);
        }
    }
}
