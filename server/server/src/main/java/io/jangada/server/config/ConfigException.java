package io.jangada.server.config;

import java.util.List;

/**
 * Thrown for an invalid configuration. The message is for the user: it contains the setting, its source and a
 * correction.
 */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String[] advice;

    /** Creates an exception with lines of advice, which are printed after the message. */
    public ConfigException(String message, String... advice) {
        super(message);
        this.advice = advice.clone();
    }

    /** Returns the further lines. A line break in the message would be printed as an escape sequence. */
    public List<String> advice() {
        return List.of(advice);
    }
}
