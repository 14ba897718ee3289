/** The metrics of this member for monitoring with Prometheus. */
@NullMarked
package io.jangada.server.metrics;

import org.jspecify.annotations.NullMarked;
