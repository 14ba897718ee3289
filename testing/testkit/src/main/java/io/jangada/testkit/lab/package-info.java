/**
 * The Raft interface of the MIT labs, with their network and clock, implemented by the production node.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.testkit.lab;

import org.jspecify.annotations.NullMarked;
