/** Tests a state machine in simulated clusters. */
@NullMarked
package io.jangada.testkit.machine;

import org.jspecify.annotations.NullMarked;
