/**
 * The configuration of a core.
 *
 * <p><b>Low-level API.</b> Most programs need only {@link Timing}, {@link Limits}, {@link SnapshotLimits} and
 * {@link Options}.
 */
@NullMarked
package io.jangada.core.config;

import org.jspecify.annotations.NullMarked;
