/** The input (events) and the output (effects) of the core. */
@NullMarked
package io.jangada.core.step;

import org.jspecify.annotations.NullMarked;
