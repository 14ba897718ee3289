/** The events of a lab run, and a page that draws them as a diagram. */
@NullMarked
package io.jangada.labs.trace;

import org.jspecify.annotations.NullMarked;
