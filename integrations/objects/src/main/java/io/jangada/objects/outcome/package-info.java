/**
 * The engine of replicated objects. The leader runs each command on a copy, and the log stores its outcome. This
 * package handles only bytes, and reaches the code of the user through functions. Start with {@link OutcomeMachine} and
 * {@link TransactionRunner}.
 */
@NullMarked
package io.jangada.objects.outcome;

import org.jspecify.annotations.NullMarked;
