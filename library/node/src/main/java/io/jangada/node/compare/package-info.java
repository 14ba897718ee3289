/** Compares the digests and the versions of the members' state machines. */
@NullMarked
package io.jangada.node.compare;

import org.jspecify.annotations.NullMarked;
