/** Measures the effect of failures on clients. */
@NullMarked
package io.jangada.bench.failover;

import org.jspecify.annotations.NullMarked;
