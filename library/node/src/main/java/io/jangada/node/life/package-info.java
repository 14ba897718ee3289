/** The life cycle of a running node: what it may do, when it is ready, and what it asks other instances. */
@NullMarked
package io.jangada.node.life;

import org.jspecify.annotations.NullMarked;
