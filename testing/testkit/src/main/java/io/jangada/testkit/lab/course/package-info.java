/**
 * The scenarios of the course by part and name, and the figures that the course has published for them.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.testkit.lab.course;

import org.jspecify.annotations.NullMarked;
