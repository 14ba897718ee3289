package io.jangada.server.command;

import io.jangada.api.internal.NativeCode;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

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

    /** Loads the native code of Netty, which Unix sockets and the reports to systemd need. */
    static void placeNativeCode(Path dataFolder) {
        try {
            // The disk of the data may be full.
            NativeCode.load(
                    "Netty", LibraryDefaults::loadNetty, Path.of(System.getProperty("java.io.tmpdir")), dataFolder);
        } catch (IOException e) {
            LoggerFactory.getLogger(LibraryDefaults.class).warn("{}", e.getMessage());
        }
    }

    private static void loadNetty(Path folder) throws IOException {
        // Netty makes only one attempt.
        Path probe = Files.write(folder.resolve("probe"), new byte[1]);
        if (!probe.toFile().setExecutable(true) || !Files.isExecutable(probe)) {
            throw new IOException("its files cannot be executed");
        }
        setIfAbsent("io.netty.native.workdir", folder.toString());
        boolean _ = Epoll.isAvailable();
    }

    private static void setIfAbsent(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }
}
