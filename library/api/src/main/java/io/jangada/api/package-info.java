/**
 * The types that programs use: {@link RaftNode}, the {@link StateMachine} that they implement, and the node's status.
 */
@NullMarked
package io.jangada.api;

import org.jspecify.annotations.NullMarked;
