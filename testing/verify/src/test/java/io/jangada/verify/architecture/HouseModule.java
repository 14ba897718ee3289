package io.jangada.verify.architecture;

import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * The modules of the project, each with its root package and the modules that it may use, as in the table in
 * ARCHITECTURE.md.
 */
enum HouseModule {
    CORE("io.jangada.core"),
    API("io.jangada.api"),
    NODE("io.jangada.node"),
    STORAGE("io.jangada.storage"),
    TRANSPORT("io.jangada.transport"),
    SESSION("io.jangada.session"),
    BUNDLE("io.jangada"),
    MICROMETER("io.jangada.micrometer"),
    REMOTE("io.jangada.remote"),
    ADMIN("io.jangada.admin"),
    ROCKSDB("io.jangada.rocksdb"),
    /** This package and the next are one artifact. */
    SCHEDULED_BACKUPS("io.jangada.backup.scheduled"),
    OBJECT_STORE("io.jangada.backup.store"),
    COORDINATION("io.jangada.coordination"),
    OBJECTS("io.jangada.objects"),
    SPRING("io.jangada.spring"),
    EXAMPLES("io.jangada.examples"),
    TESTKIT("io.jangada.testkit"),
    KV("io.jangada.kv"),
    BACKUP("io.jangada.backup"),
    /** Generated code. The rules check which modules use it, but not the code itself. */
    ETCD("io.jangada.etcd"),
    SERVER("io.jangada.server"),
    EMBEDDED("io.jangada.embedded"),
    CLI("io.jangada.cli"),
    LABS("io.jangada.labs");

    private final String rootPackage;

    HouseModule(String rootPackage) {
        this.rootPackage = rootPackage;
    }

    String rootPackage() {
        return rootPackage;
    }

    boolean mayUse(HouseModule other) {
        return other == this || usable().contains(other);
    }

    private static Set<HouseModule> libraryAnd(HouseModule... others) {
        Set<HouseModule> all = EnumSet.of(CORE, API, NODE, STORAGE, TRANSPORT, SESSION, BUNDLE);
        all.addAll(Arrays.asList(others));
        return all;
    }

    private Set<HouseModule> usable() {
        return switch (this) {
            case CORE, ETCD -> EnumSet.noneOf(HouseModule.class);
            case API -> EnumSet.of(CORE);
            case NODE, STORAGE, TRANSPORT, SESSION, MICROMETER -> EnumSet.of(CORE, API);
            case KV -> EnumSet.of(CORE, API, STORAGE);
            case OBJECT_STORE -> EnumSet.of(CORE, API, STORAGE, TRANSPORT);
            case SCHEDULED_BACKUPS -> EnumSet.of(CORE, API, STORAGE, OBJECT_STORE);
            case BACKUP -> EnumSet.of(CORE, API, STORAGE, OBJECT_STORE, KV);
            case BUNDLE -> EnumSet.of(CORE, API, NODE, STORAGE, TRANSPORT, SESSION);
            case REMOTE -> EnumSet.of(CORE, API, TRANSPORT, SESSION);
            case ADMIN -> libraryAnd();
            case ROCKSDB -> EnumSet.of(CORE, API, STORAGE, SESSION);
            case COORDINATION -> EnumSet.of(CORE, API, SESSION, BUNDLE, REMOTE);
            case OBJECTS -> EnumSet.of(CORE, API, STORAGE, SESSION, BUNDLE, REMOTE);
            case SPRING -> libraryAnd(MICROMETER, REMOTE, COORDINATION, OBJECTS);
            case EXAMPLES -> libraryAnd(REMOTE, ADMIN, ROCKSDB, SCHEDULED_BACKUPS, OBJECTS);
            case TESTKIT -> libraryAnd();
            case SERVER -> libraryAnd(MICROMETER, OBJECT_STORE, KV, BACKUP, ETCD);
            case EMBEDDED -> EnumSet.of(SERVER);
            case CLI -> libraryAnd(OBJECT_STORE, KV, BACKUP, ETCD, SERVER, ADMIN, OBJECTS);
            case LABS -> EnumSet.of(CORE, API, NODE, STORAGE, TRANSPORT, SESSION, TESTKIT, SERVER, CLI);
        };
    }

    /**
     * Returns the module of a package: the one with the longest matching root package. The bundle has only one package.
     */
    static Optional<HouseModule> ofPackage(String packageName) {
        return Arrays.stream(values())
                .filter(module -> packageName.equals(module.rootPackage)
                        || (module != BUNDLE && packageName.startsWith(module.rootPackage + ".")))
                .max(Comparator.comparingInt(module -> module.rootPackage.length()));
    }
}
