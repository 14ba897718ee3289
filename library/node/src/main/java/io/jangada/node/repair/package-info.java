/** The ways past an entry that the disk cannot read, or at which the state machine fails. */
@NullMarked
package io.jangada.node.repair;

import org.jspecify.annotations.NullMarked;
