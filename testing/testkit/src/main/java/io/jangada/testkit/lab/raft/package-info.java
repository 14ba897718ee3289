/**
 * The Raft scenarios of the MIT labs, 3A to 3D, and their common checks.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.testkit.lab.raft;

import org.jspecify.annotations.NullMarked;
