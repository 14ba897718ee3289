/** Checks the TLA+ specification in {@code docs/internals/tla} with TLC. */
@NullMarked
package io.jangada.verify.specification;

import org.jspecify.annotations.NullMarked;
