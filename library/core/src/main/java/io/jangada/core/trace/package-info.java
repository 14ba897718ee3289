/** The text of a message in the traces of tests. */
@NullMarked
package io.jangada.core.trace;

import org.jspecify.annotations.NullMarked;
