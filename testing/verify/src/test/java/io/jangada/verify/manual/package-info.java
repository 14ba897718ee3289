/** Runs the procedures of the manual with the commands that it prints. */
@NullMarked
package io.jangada.verify.manual;

import org.jspecify.annotations.NullMarked;
