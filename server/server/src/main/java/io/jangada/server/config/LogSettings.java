package io.jangada.server.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * The log output of a server process. The settings also accept the values of etcd.
 *
 * @param outputs {@link #STDERR}, {@link #STDOUT} and the paths of files, each once
 * @param rotation the rotation of these files; null if they grow without a limit
 */
public record LogSettings(
        Level level,
        boolean json,
        List<String> outputs,
        @Nullable LogRotation rotation) {
    public static final String STDERR = "stderr";
    public static final String STDOUT = "stdout";
    public static final LogSettings DEFAULT = new LogSettings(Level.INFO, false, List.of(STDERR));

    /** Creates settings without rotation. */
    public LogSettings(Level level, boolean json, List<String> outputs) {
        this(level, json, outputs, null);
    }

    /**
     * Reads the settings of the log.
     *
     * @throws ConfigException if a value is invalid
     */
    public static LogSettings of(Settings settings) {
        return new LogSettings(
                settings.get(Setting.LOG_LEVEL).map(LogSettings::level).orElse(DEFAULT.level),
                settings.get(Setting.LOG_FORMAT).map(LogSettings::isJson).orElse(DEFAULT.json),
                settings.get(Setting.LOG_OUTPUTS).map(LogSettings::outputs).orElse(DEFAULT.outputs),
                settings.get(Setting.ENABLE_LOG_ROTATION)
                                .map(LogSettings::isRotated)
                                .orElse(false)
                        ? settings.get(Setting.LOG_ROTATION_CONFIG_JSON)
                                .map(LogSettings::rotation)
                                .orElse(LogRotation.DEFAULT)
                        : null);
    }

    private static Level level(Settings.Given given) {
        return switch (given.value().strip().toLowerCase(Locale.ROOT)) {
            case "debug" -> Level.DEBUG;
            case "info" -> Level.INFO;
            case "warn", "warning" -> Level.WARN;
            case "error", "dpanic", "panic", "fatal" -> Level.ERROR;
            default -> throw invalid(Setting.LOG_LEVEL.key(), given, "it must be debug, info, warn or error");
        };
    }

    private static boolean isJson(Settings.Given given) {
        return switch (given.value().strip().toLowerCase(Locale.ROOT)) {
            case "json" -> true;
            case "text", "console" -> false;
            default -> throw invalid(Setting.LOG_FORMAT.key(), given, "it must be text or json");
        };
    }

    private static boolean isRotated(Settings.Given given) {
        return switch (given.value().strip()) {
            case "1", "t", "T", "true", "True", "TRUE" -> true;
            case "0", "f", "F", "false", "False", "FALSE" -> false;
            default -> throw invalid(Setting.ENABLE_LOG_ROTATION.key(), given, "it must be 'true' or 'false'");
        };
    }

    private static LogRotation rotation(Settings.Given given) {
        try {
            return LogRotation.parse(given.value());
        } catch (IllegalArgumentException e) {
            throw invalid(Setting.LOG_ROTATION_CONFIG_JSON.key(), given, String.valueOf(e.getMessage()));
        }
    }

    private static List<String> outputs(Settings.Given given) {
        List<String> outputs = Arrays.stream(given.value().split(",", -1))
                .map(String::strip)
                .filter(output -> !output.isEmpty())
                .map(LogSettings::output)
                .distinct()
                .toList();
        return outputs.isEmpty() ? DEFAULT.outputs : outputs;
    }

    /** A service of systemd has the journal as its standard error, which is a socket and has no usable path. */
    private static String output(String text) {
        return switch (text) {
            case "default", "systemd/journal", "/dev/stderr" -> STDERR;
            case "/dev/stdout" -> STDOUT;
            default -> text.replaceFirst("^file://(localhost(?=/))?", "");
        };
    }

    private static ConfigException invalid(String key, Settings.Given given, String why) {
        return new ConfigException(given.place() + ": " + key + " '" + given.value() + "' cannot be used: " + why
                + OddCharacter.hint(given.value()));
    }
}
