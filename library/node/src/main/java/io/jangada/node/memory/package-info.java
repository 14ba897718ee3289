/** The memory limit that the groups of a host share. */
@NullMarked
package io.jangada.node.memory;

import org.jspecify.annotations.NullMarked;
