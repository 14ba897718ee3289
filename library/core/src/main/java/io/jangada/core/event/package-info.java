/** The input of the core (its recovered state and events) and its output (effects). */
@NullMarked
package io.jangada.core.event;

import org.jspecify.annotations.NullMarked;
