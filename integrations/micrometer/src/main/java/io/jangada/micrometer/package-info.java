/** Registers the metrics of a node with Micrometer: see {@link JangadaMetrics}. */
@NullMarked
package io.jangada.micrometer;

import org.jspecify.annotations.NullMarked;
