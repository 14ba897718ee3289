/**
 * Client sessions, in which each command takes effect exactly once (Raft thesis, §6.3). Wrap the state machine of every
 * node in a {@link io.jangada.session.SessionStateMachine}, and send commands through a
 * {@link io.jangada.session.Session}.
 */
@NullMarked
package io.jangada.session;

import org.jspecify.annotations.NullMarked;
