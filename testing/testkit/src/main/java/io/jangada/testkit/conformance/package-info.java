/** Tests for implementations of the ports. Start with {@link io.jangada.testkit.conformance.ConformanceSuite}. */
@NullMarked
package io.jangada.testkit.conformance;

import org.jspecify.annotations.NullMarked;
