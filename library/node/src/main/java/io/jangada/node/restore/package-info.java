/** The replacement of the state of a group by a backup. */
@NullMarked
package io.jangada.node.restore;

import org.jspecify.annotations.NullMarked;
