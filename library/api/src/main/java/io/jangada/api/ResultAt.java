package io.jangada.api;

import io.jangada.core.model.LogPosition;
import org.jspecify.annotations.Nullable;

/**
 * The result of a command and the position of its entry in the log.
 *
 * <p>Later entries have a higher index, and {@link StateMachine#apply} gets the same index and term. So the position
 * can serve as a version number of the state.
 *
 * @param <R> the result of a command
 */
public record ResultAt<R extends @Nullable Object>(R result, LogPosition position) {}
