/** The Raft interface of the MIT labs, with their network and clock, implemented by the production node. */
@NullMarked
package io.jangada.labs;

import org.jspecify.annotations.NullMarked;
