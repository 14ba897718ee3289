/**
 * Simulated network faults for real sockets between real processes.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.testkit.net;

import org.jspecify.annotations.NullMarked;
