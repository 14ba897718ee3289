package io.jangada.verify.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ServerCommand;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the descriptors of the built modules: their names, exports and required modules. */
final class ModuleDescriptorTest {
    private static final Map<String, Set<String>> EXPORTS = Map.of(
            "io.jangada.core",
                    Set.of(
                            "io.jangada.core",
                            "io.jangada.core.config",
                            "io.jangada.core.message",
                            "io.jangada.core.model",
                            "io.jangada.core.step"),
            "io.jangada.api", Set.of("io.jangada.api", "io.jangada.api.error", "io.jangada.api.spi"),
            "io.jangada.storage", Set.of("io.jangada.storage", "io.jangada.storage.disk"),
            "io.jangada", Set.of("io.jangada"),
            "io.jangada.micrometer", Set.of("io.jangada.micrometer"),
            "io.jangada.remote", Set.of("io.jangada.remote"),
            "io.jangada.spring", Set.of("io.jangada.spring"),
            "io.jangada.session", Set.of("io.jangada.session"),
            "io.jangada.server", Set.of(),
            "io.jangada.embedded", Set.of("io.jangada.embedded", "io.jangada.embedded.junit"));

    private static final Map<String, Set<String>> PROJECT_REQUIRES = Map.ofEntries(
            requires("io.jangada.core"),
            requires("io.jangada.api", "core"),
            requires("io.jangada.node", "api"),
            requires("io.jangada.storage", "api"),
            requires("io.jangada.transport", "api"),
            requires("io.jangada.session", "api"),
            requires("io.jangada", "api", "node", "storage", "transport", "session"),
            requires("io.jangada.micrometer", "api"),
            requires("io.jangada.remote", "api", "transport", "session"),
            Map.entry("io.jangada.admin", Set.of("io.jangada")),
            requires("io.jangada.rocksdb", "api", "storage", "session"),
            requires("io.jangada.backup.scheduled", "api", "storage", "transport"),
            Map.entry("io.jangada.coordination", Set.of("io.jangada", "io.jangada.remote")),
            Map.entry(
                    "io.jangada.spring",
                    Set.of("io.jangada", "io.jangada.micrometer", "io.jangada.coordination", "io.jangada.objects")),
            Map.entry("io.jangada.objects", Set.of("io.jangada", "io.jangada.remote")),
            Map.entry(
                    "io.jangada.testkit",
                    Set.of(
                            "io.jangada",
                            "io.jangada.core",
                            "io.jangada.api",
                            "io.jangada.node",
                            "io.jangada.storage",
                            "io.jangada.transport",
                            "io.jangada.session")),
            requires("io.jangada.kv", "api", "storage"),
            requires("io.jangada.backup", "kv", "storage", "backup.scheduled"),
            requires("io.jangada.etcd"),
            Map.entry(
                    "io.jangada.server",
                    Set.of(
                            "io.jangada",
                            "io.jangada.backup",
                            "io.jangada.kv",
                            "io.jangada.etcd",
                            "io.jangada.micrometer")),
            Map.entry("io.jangada.embedded", Set.of("io.jangada.server")));

    /**
     * The other modules that the library may require, few because each user needs them on the module path. The first
     * three are part of the JDK.
     */
    private static final Set<String> LIBRARY_REQUIRES =
            Set.of("java.base", "jdk.unsupported", "jdk.jfr", "org.jspecify", "org.slf4j");

    private final Map<String, ModuleDescriptor> modules = modules();

    private static Map.Entry<String, Set<String>> requires(String module, String... ofTheProject) {
        return Map.entry(
                module,
                Stream.of(ofTheProject).map(name -> "io.jangada." + name).collect(Collectors.toSet()));
    }

    private static Map<String, ModuleDescriptor> modules() {
        Path[] ours = ServerCommand.classPath().stream()
                .filter(entry -> entry.startsWith(SourceTree.root()) && !entry.endsWith("test-classes"))
                .toArray(Path[]::new);
        return ModuleFinder.of(ours).findAll().stream()
                .map(ModuleReference::descriptor)
                .filter(descriptor -> descriptor.name().startsWith("io.jangada"))
                .collect(Collectors.toMap(ModuleDescriptor::name, descriptor -> descriptor, (a, b) -> a, TreeMap::new));
    }

    @Test
    void everyModuleHasADescriptorOfItsOwn() {
        assertThat(modules.keySet()).isEqualTo(new TreeSet<>(PROJECT_REQUIRES.keySet()));
        assertThat(modules.values()).noneMatch(ModuleDescriptor::isAutomatic).noneMatch(ModuleDescriptor::isOpen);
    }

    @Test
    void onlyWhatUsersNeedIsExported() {
        EXPORTS.forEach((name, exports) ->
                assertThat(exports(name)).as("exports of %s", name).isEqualTo(exports));
        for (String name : Set.of(
                "io.jangada.node",
                "io.jangada.admin",
                "io.jangada.rocksdb",
                "io.jangada.backup.scheduled",
                "io.jangada.coordination",
                "io.jangada.objects")) {
            assertThat(exports(name)).containsExactly(name);
        }
    }

    @Test
    void modulesRequireOnlyAllowedModulesOfTheProject() {
        PROJECT_REQUIRES.forEach((name, allowed) -> assertThat(allowed)
                .as("modules of the project that %s may require", name)
                .containsAll(requires(name, true)));
    }

    @Test
    void theLibraryRequiresOnlyItsFewDependencies() {
        for (String name : Set.of(
                "io.jangada.core", "io.jangada.api", "io.jangada.node", "io.jangada.storage", "io.jangada.session")) {
            assertThat(LIBRARY_REQUIRES)
                    .as("other modules that %s may require", name)
                    .containsAll(requires(name, false));
        }
        for (String name : Set.of("io.jangada.transport", "io.jangada.remote", "io.jangada")) {
            assertThat(requires(name, false))
                    .as("other modules that %s requires", name)
                    .filteredOn(required -> !isOptionalNaming(name, required))
                    .allMatch(required -> LIBRARY_REQUIRES.contains(required) || required.startsWith("io.netty."));
        }
    }

    /** The reader of common names needs this module of the JDK, but a node runs without it. */
    private boolean isOptionalNaming(String module, String required) {
        return required.equals("java.naming")
                && descriptor(module).requires().stream()
                        .anyMatch(each -> each.name().equals(required)
                                && each.modifiers().contains(ModuleDescriptor.Requires.Modifier.STATIC));
    }

    private Set<String> exports(String module) {
        return descriptor(module).exports().stream()
                .filter(export -> !export.isQualified())
                .map(ModuleDescriptor.Exports::source)
                .collect(Collectors.toSet());
    }

    private Set<String> requires(String module, boolean ofTheProject) {
        return descriptor(module).requires().stream()
                .map(ModuleDescriptor.Requires::name)
                .filter(name -> name.startsWith("io.jangada") == ofTheProject)
                .collect(Collectors.toSet());
    }

    private ModuleDescriptor descriptor(String module) {
        ModuleDescriptor descriptor = modules.get(module);
        assertThat(descriptor).as("descriptor of %s", module).isNotNull();
        return Objects.requireNonNull(descriptor);
    }
}
