/** The threads of a node, and the calls that reach it from users and from the transport. */
@NullMarked
package io.jangada.node.running;

import org.jspecify.annotations.NullMarked;
