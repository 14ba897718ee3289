/**
 * Checkers of the protocol's safety rules. A test or simulator reports events to them while the cluster runs.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.testkit.check;

import org.jspecify.annotations.NullMarked;
