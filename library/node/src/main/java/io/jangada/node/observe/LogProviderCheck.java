package io.jangada.node.observe;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLoggerFactory;

/** Warns if the program has no SLF4J provider, because elections, disk errors and repairs are then not logged. */
public final class LogProviderCheck {
    private static final String PROVIDERS = "META-INF/services/org.slf4j.spi.SLF4JServiceProvider";

    private static final AtomicBoolean CHECKED = new AtomicBoolean();

    private LogProviderCheck() {}

    /**
     * Logs the warning at the first call in a process, through {@link System.Logger}, which writes to standard error by
     * default. There is no warning if the program has chosen a provider without output, such as slf4j-nop.
     */
    public static void warnOnce() {
        if (CHECKED.getAndSet(true) || !(LoggerFactory.getILoggerFactory() instanceof NOPLoggerFactory)) {
            return;
        }
        // The logging of the JDK needs about 50 ms to start, for which the node does not wait.
        new Thread(LogProviderCheck::warnUnlessChosen, "slf4j-provider-check").start();
    }

    private static void warnUnlessChosen() {
        ClassLoader loader = LoggerFactory.class.getClassLoader();
        if (loader != null && loader.getResource(PROVIDERS) == null) {
            System.getLogger("io.jangada")
                    .log(
                            System.Logger.Level.WARNING,
                            "Jangada writes no log, because the program has no SLF4J provider. Add a dependency on one,"
                                    + " for example org.slf4j:slf4j-simple, or on org.slf4j:slf4j-nop to run without a"
                                    + " log.");
        }
    }
}
