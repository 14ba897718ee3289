/**
 * Tests for implementations of the ports. Start with {@link io.jangada.testkit.conformance.ConformanceSuite}.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.testkit.conformance;

import org.jspecify.annotations.NullMarked;
