/** The commands of {@code jangada}, one class each. */
@NullMarked
package io.jangada.cli;

import org.jspecify.annotations.NullMarked;
