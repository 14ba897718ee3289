/** Linearizable reads, and the heartbeat rounds with which a leader confirms its leadership. */
@NullMarked
package io.jangada.core.read;

import org.jspecify.annotations.NullMarked;
