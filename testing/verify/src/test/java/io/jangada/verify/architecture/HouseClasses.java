package io.jangada.verify.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.jangada.verify.SourceTree;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Loads the class files that {@link HouseRules} checks: those of all modules on the class path, without tests and
 * without generated protocol classes.
 */
final class HouseClasses {
    /** The package of the classes that protoc generates. */
    private static final String GENERATED = "/io/jangada/etcd/";

    /** The package of the copies in the jar of the embedded server. */
    private static final String COPIES = "/io/jangada/embedded/shaded/";

    private static final Pattern TEST_SUPPORT =
            Pattern.compile(".*/io/jangada/(defects|delays|folders|hangs|ports|seeds)/.*");

    private HouseClasses() {}

    /** Returns the classes. The import takes seconds, so all tests share it. */
    static JavaClasses ofAllModules() {
        return Imported.CLASSES;
    }

    private static final class Imported {
        static final JavaClasses CLASSES = importAll();
    }

    private static JavaClasses importAll() {
        return new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains(GENERATED) && !location.contains(COPIES))
                .withImportOption(location -> !location.matches(TEST_SUPPORT))
                .importPackages("io.jangada");
    }

    /** Returns the packages that a {@code module-info.java} exports to all modules. */
    static Set<String> exportedPackages() {
        Pattern export = Pattern.compile("exports ([\\w.]+);");
        return SourceTree.files("module-info.java").stream()
                .flatMap(file -> export.matcher(SourceTree.read(file)).results())
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }
}
