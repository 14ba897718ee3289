/** Tests of the packaged library and programs, with the class path or module path that users have. */
@NullMarked
package io.jangada.verify.library;

import org.jspecify.annotations.NullMarked;
