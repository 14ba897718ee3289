/** Describes states as text, so that the states of replicas can be compared. */
@NullMarked
package io.jangada.testkit.state;

import org.jspecify.annotations.NullMarked;
