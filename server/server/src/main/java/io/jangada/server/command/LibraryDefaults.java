package io.jangada.server.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * System properties that configure the libraries. They apply to the whole JVM, so only a process that runs nothing but
 * Jangada may set them.
 */
public final class LibraryDefaults {
    private LibraryDefaults() {}

    /** Sets the properties that the user has not set. Call this before the libraries are used. */
    public static void set() {
        setIfAbsent("logback.configurationFile", "io/jangada/server/logback.xml");
        // Otherwise, Netty starts the Flight Recorder of the JVM to register its events.
        setIfAbsent("io.netty.jfr.enabled", "false");
        // Otherwise, Netty records stack traces for some buffers, and wraps them in other classes.
        setIfAbsent("io.netty.leakDetection.level", "disabled");
    }

    /** Lets Netty unpack its native code in the data folder, if the temporary folder cannot hold it. */
    static void placeNativeCode(Path dataFolder) {
        boolean executable;
        try {
            Path probe = Files.createTempFile("jangada", null);
            executable = probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            Files.delete(probe);
        } catch (IOException e) {
            executable = false;
        }
        if (!executable) {
            setIfAbsent("io.netty.native.workdir", dataFolder.toString());
        }
    }

    private static void setIfAbsent(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }
}
