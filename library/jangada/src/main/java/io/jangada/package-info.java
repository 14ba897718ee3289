/** Starts nodes with storage and transport: see {@link Jangada}. */
@NullMarked
package io.jangada;

import org.jspecify.annotations.NullMarked;
