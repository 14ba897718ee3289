/** The events of a lab run, and a page that draws them as a diagram. */
@NullMarked
package io.jangada.testkit.lab.trace;

import org.jspecify.annotations.NullMarked;
