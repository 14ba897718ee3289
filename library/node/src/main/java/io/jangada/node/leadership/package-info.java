/** When a leader gives its leadership away, and when its jobs start. */
@NullMarked
package io.jangada.node.leadership;

import org.jspecify.annotations.NullMarked;
