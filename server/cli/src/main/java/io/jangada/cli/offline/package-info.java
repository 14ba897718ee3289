/** The commands that work on files, without a running server. */
@NullMarked
package io.jangada.cli.offline;

import org.jspecify.annotations.NullMarked;
