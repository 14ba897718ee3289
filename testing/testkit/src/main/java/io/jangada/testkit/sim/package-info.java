/**
 * A deterministic simulator. It runs production nodes on a simulated clock, network and disk, from one seed.
 *
 * <p>The packages below this one are not exported. Each may use only those that follow it: {@code driver},
 * {@code node}, {@code state} and {@code store}, and then {@code world}.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.testkit.sim;

import org.jspecify.annotations.NullMarked;
