package io.jangada.bench.others;

import java.net.URL;
import java.nio.file.Path;
import java.security.CodeSource;

/** Finds the versions of the measured libraries. */
final class LibraryVersions {
    private LibraryVersions() {}

    /** Returns the version in the name of the jar from which the class was loaded. */
    static String of(Class<?> loaded) {
        CodeSource source = loaded.getProtectionDomain().getCodeSource();
        URL jar = source == null ? null : source.getLocation();
        if (jar == null) {
            return "(unknown version)";
        }
        String name = Path.of(jar.getPath()).getFileName().toString();
        return name.replaceFirst("\\.jar$", "").replaceFirst("^.*?-(?=\\d)", "");
    }
}
