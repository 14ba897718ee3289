/** The scenarios of the course by part and name, and the figures that the course has published for them. */
@NullMarked
package io.jangada.labs.course;

import org.jspecify.annotations.NullMarked;
