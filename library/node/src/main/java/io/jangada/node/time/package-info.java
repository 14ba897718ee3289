/** The time in the log: for the timers of the state machine, and for the commands of sessions. */
@NullMarked
package io.jangada.node.time;

import org.jspecify.annotations.NullMarked;
