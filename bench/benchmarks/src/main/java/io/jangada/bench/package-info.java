/** Benchmarks. They are not tests, because their results depend on the machine. */
@NullMarked
package io.jangada.bench;

import org.jspecify.annotations.NullMarked;
