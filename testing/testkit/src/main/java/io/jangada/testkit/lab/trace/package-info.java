/**
 * The events of a lab run, and a page that draws them as a diagram.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.testkit.lab.trace;

import org.jspecify.annotations.NullMarked;
