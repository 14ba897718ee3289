/** Fuzz tests of the parsers, with Jazzer. {@code docs/internals/testing.md} describes how to run them. */
@NullMarked
package io.jangada.verify.fuzz;

import org.jspecify.annotations.NullMarked;
