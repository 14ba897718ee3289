/**
 * The configuration of a core and the durable state with which it starts.
 *
 * <p><b>Low-level API.</b> Most programs need only {@link Timing}, {@link Limits}, {@link SnapshotLimits} and
 * {@link Options}.
 */
@NullMarked
package io.jangada.core.config;

import org.jspecify.annotations.NullMarked;
