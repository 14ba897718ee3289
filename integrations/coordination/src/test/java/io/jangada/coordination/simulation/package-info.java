/** Runs real nodes and the real logic of instances in the virtual time of the testkit. */
@NullMarked
package io.jangada.coordination.simulation;

import org.jspecify.annotations.NullMarked;
