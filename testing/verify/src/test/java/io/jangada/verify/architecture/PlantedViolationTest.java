package io.jangada.verify.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that each architecture rule reports a planted violation and accepts similar code that is allowed. */
final class PlantedViolationTest {
    private final Path folder;

    PlantedViolationTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void theCoreMayNotReadAClockOrStartAThread() {
        assertCaught(
                HouseRules.CORE_USES_ALMOST_NOTHING,
                Map.of("io.jangada.core.model.Clocked", "class Clocked { java.time.Instant at; }"),
                "java.time.Instant");
        assertCaught(
                HouseRules.CORE_USES_ALMOST_NOTHING,
                Map.of("io.jangada.core.step.Locked", "class Locked { java.util.concurrent.locks.Lock lock; }"),
                "java.util.concurrent.locks.Lock");
        assertCaught(
                HouseRules.CORE_USES_ALMOST_NOTHING,
                Map.of("io.jangada.core.Logged", "class Logged { org.slf4j.Logger log; }"),
                "org.slf4j.Logger");
    }

    /**
     * Checks all pairs of modules. The rule reports exactly the dependencies that {@link HouseModule} does not allow.
     */
    @Test
    void onlyAllowedModuleDependenciesPass() {
        Map<String, String> sources = new LinkedHashMap<>();
        for (HouseModule to : HouseModule.values()) {
            sources.put(to.rootPackage() + ".PlantedTarget", "public class PlantedTarget {}");
            for (HouseModule from : HouseModule.values()) {
                String name = "Planted" + from + "Uses" + to;
                sources.put(
                        from.rootPackage() + "." + name,
                        "class " + name + " { " + to.rootPackage() + ".PlantedTarget[] targets; }");
            }
        }
        List<String> report = violations(HouseRules.MODULE_ARROWS, PlantedClasses.compile(folder, sources));
        for (HouseModule from : HouseModule.values()) {
            for (HouseModule to : HouseModule.values()) {
                String start = from + " may not use " + to + ": ";
                assertThat(report.stream().anyMatch(line -> line.startsWith(start)))
                        .as("violation reported if %s uses %s", from, to)
                        .isEqualTo(!from.mayUse(to));
            }
        }
    }

    @Test
    void aPackageOutsideEveryModuleIsReported() {
        assertCaught(
                HouseRules.MODULE_ARROWS,
                Map.of("io.jangada.common.Anything", "class Anything {}"),
                "belongs to no module in HouseModule");
    }

    /** Checks the most important boundaries explicitly, so that a change of the table cannot open them unnoticed. */
    @Test
    void theTableKeepsTheMostImportantBoundaries() {
        assertThat(HouseModule.CORE.mayUse(HouseModule.API)).isFalse();
        assertThat(HouseModule.API.mayUse(HouseModule.NODE)).isFalse();
        assertThat(HouseModule.API.mayUse(HouseModule.STORAGE)).isFalse();
        assertThat(HouseModule.API.mayUse(HouseModule.TRANSPORT)).isFalse();
        assertThat(HouseModule.NODE.mayUse(HouseModule.STORAGE)).isFalse();
        assertThat(HouseModule.NODE.mayUse(HouseModule.TRANSPORT)).isFalse();
        assertThat(HouseModule.STORAGE.mayUse(HouseModule.TRANSPORT)).isFalse();
        assertThat(HouseModule.TRANSPORT.mayUse(HouseModule.STORAGE)).isFalse();
        for (HouseModule module : HouseModule.values()) {
            assertThat(module == HouseModule.TESTKIT
                            || module == HouseModule.CLI
                            || !module.mayUse(HouseModule.TESTKIT))
                    .as("%s does not use the testkit", module)
                    .isTrue();
        }
    }

    /** The command line may use the testkit only in the package of the labs. */
    @Test
    void theTestkitIsForTheLabsOfTheCommandLineOnly() {
        String target = "public class Planted {}";
        String body = " { io.jangada.testkit.sim.Planted planted; }";
        for (String name : List.of("server.run.Assembly", "cli.PutCommand", "cli.LabCommand", "cli.dev.Labs")) {
            String simple = name.substring(name.lastIndexOf('.') + 1);
            assertCaught(
                    HouseRules.ONLY_THE_LABS_USE_THE_TESTKIT,
                    Map.of("io.jangada.testkit.sim.Planted", target, "io.jangada." + name, "class " + simple + body),
                    "io.jangada." + name);
        }
        JavaClasses allowed = PlantedClasses.compile(
                folder.resolve("allowed"),
                Map.of(
                        "io.jangada.testkit.sim.Planted",
                        target,
                        "io.jangada.testkit.lab.Other",
                        "class Other" + body,
                        "io.jangada.cli.lab.LabCommand",
                        "class LabCommand" + body + " class LabReport" + body,
                        "io.jangada.cli.PutCommand",
                        "class PutCommand {}"));
        assertThat(violations(HouseRules.ONLY_THE_LABS_USE_THE_TESTKIT, allowed))
                .isEmpty();
    }

    @Test
    void aLowerPackageOfTheCoreMayNotUseAHigherOne() {
        assertOrderIsKept(HouseRules.CORE_PACKAGE_ORDER, HouseRules.CORE_ORDER);
    }

    @Test
    void aLowerPackageOfTheStorageModuleMayNotUseAHigherOne() {
        assertOrderIsKept(HouseRules.STORAGE_PACKAGE_ORDER, HouseRules.STORAGE_ORDER);
    }

    @Test
    void aLowerPackageOfTheNodeMayNotUseAHigherOne() {
        assertOrderIsKept(HouseRules.NODE_PACKAGE_ORDER, HouseRules.NODE_ORDER);
    }

    /** Plants a dependency of each package on each higher one. */
    private void assertOrderIsKept(ArchRule rule, List<Set<String>> order) {
        List<String> packages =
                order.stream().map(names -> names.iterator().next()).toList();
        Map<String, String> sources = new LinkedHashMap<>();
        List<String> expected = new ArrayList<>();
        for (int low = 0; low < packages.size(); low++) {
            sources.put(packages.get(low) + ".Planted", "public class Planted {}");
            for (int high = 0; high < low; high++) {
                String name = "Uses" + high;
                sources.put(
                        packages.get(low) + "." + name,
                        "class " + name + " { " + packages.get(high) + ".Planted planted; }");
                expected.add(packages.get(low) + " may not use " + packages.get(high));
            }
        }
        List<String> report = violations(rule, PlantedClasses.compile(folder, sources));
        assertThat(report).hasSameSizeAs(expected);
        for (String violation : expected) {
            assertThat(report).as(violation).anyMatch(line -> line.contains(violation));
        }
    }

    @Test
    void aNewPackageOfTheCoreMustBeInTheOrder() {
        assertCaught(
                HouseRules.CORE_PACKAGE_ORDER,
                Map.of("io.jangada.core.misc.Thing", "class Thing {}"),
                "is in a package without a position in the order");
    }

    @Test
    void aNewPackageOfTheStorageModuleMustBeInTheOrder() {
        assertCaught(
                HouseRules.STORAGE_PACKAGE_ORDER,
                Map.of("io.jangada.storage.misc.Thing", "class Thing {}"),
                "is in a package without a position in the order");
    }

    @Test
    void aPackageCycleIsReported() {
        assertCaught(
                HouseRules.NO_PACKAGE_CYCLES,
                Map.of(
                        "io.jangada.kv.hen.Hen", "public class Hen { io.jangada.kv.egg.Egg egg; }",
                        "io.jangada.kv.egg.Egg", "public class Egg { io.jangada.kv.hen.Hen hen; }"),
                "Cycle detected");
    }

    @Test
    void aPackageMayUseOnlyTheRecordsInterfacesAndExceptionsOfItsFacade() {
        JavaClasses allowed = PlantedClasses.compile(
                folder.resolve("allowed"),
                Map.of(
                        "io.jangada.node.Front", "public class Front { io.jangada.node.loop.Back back; }",
                        "io.jangada.node.Value", "public record Value() {}",
                        "io.jangada.node.Port", "public interface Port {}",
                        "io.jangada.node.Fault", "public class Fault extends Exception {}",
                        "io.jangada.node.loop.Back",
                                "import io.jangada.node.*; public class Back { Value a; Port b; Fault c; }"));
        assertThat(violations(HouseRules.NO_PACKAGE_CYCLES, allowed)).isEmpty();
        assertThat(violations(HouseRules.NODE_PACKAGE_ORDER, allowed)).isEmpty();
        assertCaught(
                HouseRules.NO_PACKAGE_CYCLES,
                Map.of(
                        "io.jangada.node.Front", "public class Front { io.jangada.node.loop.Back back; }",
                        "io.jangada.node.loop.Back", "public class Back { io.jangada.node.Front front; }"),
                "Cycle detected");
        assertCaught(
                HouseRules.NO_PACKAGE_CYCLES,
                Map.of(
                        "io.jangada.kv.NoFacade", "public record NoFacade(io.jangada.kv.egg.Egg egg) {}",
                        "io.jangada.kv.egg.Egg", "public class Egg { io.jangada.kv.NoFacade owner; }"),
                "Cycle detected");
    }

    @Test
    void aClassWithTooManyFieldsIsReported() {
        String nine = "final int q = 0, r = 0, s = 0, t = 0, u = 0, v = 0, w = 0, x = 0, y = 0;";
        String fifteen = "int a, b, c, d, e, f, g, h, i, j, k, l, m, n, o;";
        assertCaught(
                HouseRules.FEW_FIELDS,
                Map.of("io.jangada.node.Wide", "class Wide { " + fifteen + " int p; }"),
                "Wide has 16 fields, 16 of them not final");
        assertCaught(
                HouseRules.FEW_FIELDS,
                Map.of("io.jangada.node.Wide", "class Wide { " + fifteen + nine + " final int z = 0; }"),
                "Wide has 25 fields");
        JavaClasses allowed = PlantedClasses.compile(
                folder.resolve("allowed"),
                Map.of("io.jangada.node.Full", "class Full { static final int LIMIT = 1; " + fifteen + nine + " }"));
        assertThat(violations(HouseRules.FEW_FIELDS, allowed)).isEmpty();
    }

    @Test
    void meaninglessNamesAreReported() {
        for (String name : List.of("RaftManager", "BytesUtil", "BytesUtils", "TestHelper", "NodeImpl")) {
            assertCaught(HouseRules.NO_EMPTY_NAMES, Map.of("io.jangada.node." + name, "class " + name + " {}"), name);
        }
        assertCaught(
                HouseRules.NO_EMPTY_NAMES,
                Map.of("io.jangada.node.Outer", "class Outer { static class InnerImpl {} }"),
                "InnerImpl");
    }

    @Test
    void onlyExportedClassesMayShareAName() {
        String open = "public class Twin {}";
        assertCaught(
                HouseRules.UNIQUE_NAMES,
                Map.of("io.jangada.node.Twin", open, "io.jangada.node.loop.Twin", open),
                "io.jangada.node.loop.Twin has the name of io.jangada.node.Twin");
        assertCaught(
                HouseRules.UNIQUE_NAMES,
                Map.of("io.jangada.node.Twin", open, "io.jangada.api.Twin", "class Twin {}"),
                "io.jangada.api.Twin has the name of io.jangada.node.Twin");
        JavaClasses allowed = PlantedClasses.compile(
                folder.resolve("allowed"),
                Map.of(
                        "io.jangada.node.Twin",
                        open,
                        "io.jangada.api.Twin",
                        open,
                        "io.jangada.node.loop.Outer",
                        "class Outer { class Twin {} }"));
        assertThat(violations(HouseRules.UNIQUE_NAMES, allowed)).isEmpty();
    }

    @Test
    void writingToTheTerminalIsReportedOutsideTheCommandLine() {
        String body = " { void say() { System.out.println(1); } }";
        assertCaught(HouseRules.NO_STANDARD_STREAMS, Map.of("io.jangada.node.Loud", "class Loud" + body), "System.out");
        assertCaught(
                HouseRules.NO_STANDARD_STREAMS,
                Map.of("io.jangada.kv.Trace", "class Trace { void say(Exception e) { e.printStackTrace(); } }"),
                "printStackTrace");
        JavaClasses allowed = PlantedClasses.compile(
                folder.resolve("allowed"),
                Map.of(
                        "io.jangada.cli.Prompt",
                        "class Prompt" + body,
                        "io.jangada.server.command.Printer",
                        "class Printer" + body,
                        "io.jangada.examples.Example",
                        "class Example" + body,
                        "io.jangada.kv.Quiet",
                        "class Quiet {}"));
        assertThat(violations(HouseRules.NO_STANDARD_STREAMS, allowed)).isEmpty();
    }

    @Test
    void sleepingIsReported() {
        assertCaught(
                HouseRules.NO_SLEEP,
                Map.of("io.jangada.node.Lazy", "class Lazy { void nap() throws Exception { Thread.sleep(1); } }"),
                "Thread.sleep");
    }

    @Test
    void javaUtilLoggingIsReported() {
        assertCaught(
                HouseRules.NO_OTHER_LOGGING,
                Map.of(
                        "io.jangada.node.OldLog",
                        "class OldLog { java.util.logging.Logger log = java.util.logging.Logger.getGlobal(); }"),
                "OldLog.log");
    }

    @Test
    void queuesThatNeedUnsafeAreReported() {
        String body = " { Object queue = new org.jctools.queues.";
        assertCaught(
                HouseRules.NO_UNSAFE_QUEUES,
                Map.of("io.jangada.node.Old", "class Old" + body + "MpscArrayQueue<>(8); }"),
                "org.jctools.queues.MpscArrayQueue");
        JavaClasses allowed = PlantedClasses.compile(
                folder.resolve("allowed"),
                Map.of("io.jangada.node.New", "class New" + body + "atomic.MpscAtomicArrayQueue<>(8); }"));
        assertThat(violations(HouseRules.NO_UNSAFE_QUEUES, allowed)).isEmpty();
    }

    private void assertCaught(ArchRule rule, Map<String, String> sources, String report) {
        Path place = folder.resolve(Integer.toHexString(sources.hashCode()));
        assertThat(violations(rule, PlantedClasses.compile(place, sources)))
                .as("violations of: %s", rule.getDescription())
                .isNotEmpty()
                .anyMatch(line -> line.contains(report));
    }

    private static List<String> violations(ArchRule rule, JavaClasses classes) {
        return rule.evaluate(classes).getFailureReport().getDetails();
    }
}
