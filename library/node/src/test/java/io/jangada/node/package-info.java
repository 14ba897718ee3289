/** Tests of the node with simple in-memory implementations of its ports. */
@NullMarked
package io.jangada.node;

import org.jspecify.annotations.NullMarked;
