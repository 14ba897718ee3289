/** Replication of the leader's log to the followers, and the commit rule. */
@NullMarked
package io.jangada.core.replication;

import org.jspecify.annotations.NullMarked;
