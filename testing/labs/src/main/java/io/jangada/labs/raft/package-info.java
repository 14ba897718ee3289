/** The Raft scenarios of the MIT labs, 3A to 3D, and their common checks. */
@NullMarked
package io.jangada.labs.raft;

import org.jspecify.annotations.NullMarked;
