/**
 * Searches all schedules of small groups of real cores; see {@code docs/internals/testing.md}. Start with
 * {@link io.jangada.testkit.explore.Worlds} and {@link io.jangada.testkit.explore.Search}.
 */
@NullMarked
package io.jangada.testkit.explore;

import org.jspecify.annotations.NullMarked;
