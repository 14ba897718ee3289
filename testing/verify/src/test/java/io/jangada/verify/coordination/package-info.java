/** Locks in real processes. */
@NullMarked
package io.jangada.verify.coordination;

import org.jspecify.annotations.NullMarked;
