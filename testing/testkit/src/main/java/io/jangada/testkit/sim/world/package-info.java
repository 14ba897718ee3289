/** The members, clocks, counters and trace that all parts of a simulation share. */
@NullMarked
package io.jangada.testkit.sim.world;

import org.jspecify.annotations.NullMarked;
