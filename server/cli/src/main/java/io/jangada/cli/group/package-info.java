/** The commands for groups of the library: {@code jangada group} and {@code jangada host}. */
@NullMarked
package io.jangada.cli.group;

import org.jspecify.annotations.NullMarked;
