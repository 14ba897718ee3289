/** Tests of the console in a real browser. */
@NullMarked
package io.jangada.verify.console;

import org.jspecify.annotations.NullMarked;
