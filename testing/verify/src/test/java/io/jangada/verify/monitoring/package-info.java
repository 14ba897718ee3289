/** Tests of the metrics, the alert rules and the dashboard. */
@NullMarked
package io.jangada.verify.monitoring;

import org.jspecify.annotations.NullMarked;
