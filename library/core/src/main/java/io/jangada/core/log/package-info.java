/** The log in memory, and the ordered writes that make it durable. */
@NullMarked
package io.jangada.core.log;

import org.jspecify.annotations.NullMarked;
