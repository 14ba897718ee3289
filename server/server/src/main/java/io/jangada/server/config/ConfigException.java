package io.jangada.server.config;

/**
 * Thrown for an invalid configuration. The message is for the user: it contains the setting, its source and a
 * correction.
 */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ConfigException(String message) {
        super(message);
    }
}
