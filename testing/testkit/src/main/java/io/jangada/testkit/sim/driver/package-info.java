/** Drives a simulation: injects faults, changes members, and checks progress at the end. */
@NullMarked
package io.jangada.testkit.sim.driver;

import org.jspecify.annotations.NullMarked;
