/** The command {@code ./jangada lab}. */
@NullMarked
package io.jangada.labs.command;

import org.jspecify.annotations.NullMarked;
