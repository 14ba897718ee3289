/** Tests of ordinary mistakes in the code of an application. */
@NullMarked
package io.jangada.mistakes;

import org.jspecify.annotations.NullMarked;
