/** The messages between nodes. */
@NullMarked
package io.jangada.core.message;

import org.jspecify.annotations.NullMarked;
