/** The simulated nodes and hosts, with their network and their clients. */
@NullMarked
package io.jangada.testkit.sim.node;

import org.jspecify.annotations.NullMarked;
