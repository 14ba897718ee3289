/** Selects the tests of a release that later releases must pass. */
@NullMarked
package io.jangada.verify.released;

import org.jspecify.annotations.NullMarked;
