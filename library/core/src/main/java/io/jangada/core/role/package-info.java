/**
 * The roles of a node and the transitions between them.
 *
 * <p>{@link io.jangada.core.role.Roles} passes events and messages to the current role. {@code Transitions} contains
 * all changes of role, {@code TermGate} all comparisons of terms.
 */
@NullMarked
package io.jangada.core.role;

import org.jspecify.annotations.NullMarked;
