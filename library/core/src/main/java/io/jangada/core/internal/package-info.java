/** The checks of invariants and the numbering of replicas, which the core shares with the node. */
@NullMarked
package io.jangada.core.internal;

import org.jspecify.annotations.NullMarked;
