/** {@code jangada lab}. Only this package uses the testkit, so that other commands do not load it. */
@NullMarked
package io.jangada.cli.lab;

import org.jspecify.annotations.NullMarked;
