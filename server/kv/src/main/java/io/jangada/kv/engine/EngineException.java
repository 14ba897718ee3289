package io.jangada.kv.engine;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the storage fails or holds data that this program cannot use. Do not retry: the node stops with this cause.
 */
public final class EngineException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final @Nullable String damage;

    public EngineException(String message) {
        this(message, null);
    }

    public EngineException(String message, @Nullable Throwable cause) {
        super(message, cause);
        this.damage = null;
    }

    private EngineException(String damage, String advice, @Nullable Throwable cause) {
        super(damage + advice, cause);
        this.damage = damage;
    }

    /**
     * Returns an exception for damaged data.
     *
     * @param damage what is damaged
     * @param advice what to do; appended to the message
     */
    public static EngineException ofDamage(String damage, String advice, @Nullable Throwable cause) {
        return new EngineException(damage, advice, cause);
    }

    /** Returns what is damaged, without the advice; null if the data is not damaged but cannot be accessed. */
    public @Nullable String damage() {
        return damage;
    }
}
