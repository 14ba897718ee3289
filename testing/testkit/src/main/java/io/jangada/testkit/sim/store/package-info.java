/** The disks of the simulated nodes, and their damage. */
@NullMarked
package io.jangada.testkit.sim.store;

import org.jspecify.annotations.NullMarked;
