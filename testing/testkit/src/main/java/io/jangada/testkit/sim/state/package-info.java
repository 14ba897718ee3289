/** The state machine of the simulated nodes. */
@NullMarked
package io.jangada.testkit.sim.state;

import org.jspecify.annotations.NullMarked;
