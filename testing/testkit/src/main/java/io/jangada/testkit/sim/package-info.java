/**
 * A deterministic simulator. It runs production nodes on a simulated clock, network and disk, from one seed.
 *
 * <p>Each package below this one may use only those that follow it: {@code driver}, {@code node}, {@code state} and
 * {@code store}, and then {@code world}.
 */
@NullMarked
package io.jangada.testkit.sim;

import org.jspecify.annotations.NullMarked;
