/** The load of {@code jangada bench}, and its measurements. */
@NullMarked
package io.jangada.cli.bench;

import org.jspecify.annotations.NullMarked;
