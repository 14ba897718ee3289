package io.jangada.cli.output;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * An SLF4J provider that starts Logback at the first warning or error. Commands log nothing below these levels by
 * default, and the start of Logback loads a fifth of their classes.
 */
public final class LazyLogging implements SLF4JServiceProvider {
    private static final String PROVIDER = "slf4j.provider";

    private final IMarkerFactory markers = new BasicMarkerFactory();

    /** Selects this provider, unless the user has configured logging. Call this before the first logger is created. */
    public static void select() {
        for (String property : List.of(PROVIDER, "jangada.log.level", "logback.configurationFile")) {
            if (System.getProperty(property) != null) {
                return;
            }
        }
        System.setProperty(PROVIDER, LazyLogging.class.getName());
        // Otherwise, SLF4J prints the name of the provider.
        System.setProperty("slf4j.internal.verbosity", "WARN");
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return WarningLogger::new;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return new NOPMDCAdapter();
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0";
    }

    @Override
    public void initialize() {}

    private static final class Logback {
        static final ILoggerFactory LOGGERS = start();

        private static ILoggerFactory start() {
            SLF4JServiceProvider provider =
                    ServiceLoader.load(SLF4JServiceProvider.class).findFirst().orElseThrow();
            provider.initialize();
            return provider.getLoggerFactory();
        }
    }

    private static final class WarningLogger extends LegacyAbstractLogger {
        private static final long serialVersionUID = 1;

        WarningLogger(String name) {
            this.name = name;
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public boolean isInfoEnabled() {
            return false;
        }

        @Override
        public boolean isWarnEnabled() {
            return true;
        }

        @Override
        public boolean isErrorEnabled() {
            return true;
        }

        @Override
        protected String getFullyQualifiedCallerName() {
            return WarningLogger.class.getName();
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                @Nullable Marker marker,
                String pattern,
                Object @Nullable [] arguments,
                @Nullable Throwable failure) {
            List<Object> all = new ArrayList<>(arguments == null ? List.of() : Arrays.asList(arguments));
            if (failure != null) {
                all.add(failure);
            }
            if (level == Level.WARN) {
                Logback.LOGGERS.getLogger(name).warn(pattern, all.toArray());
            } else {
                Logback.LOGGERS.getLogger(name).error(pattern, all.toArray());
            }
        }
    }
}
