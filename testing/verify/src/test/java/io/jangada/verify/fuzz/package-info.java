/** Fuzz tests of the parsers, with Jazzer. {@code docs/internals/fuzzing.md} describes how to run them. */
@NullMarked
package io.jangada.verify.fuzz;

import org.jspecify.annotations.NullMarked;
