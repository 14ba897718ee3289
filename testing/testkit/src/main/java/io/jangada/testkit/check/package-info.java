/** Checkers of the protocol's safety rules. A test or simulator reports events to them while the cluster runs. */
@NullMarked
package io.jangada.testkit.check;

import org.jspecify.annotations.NullMarked;
