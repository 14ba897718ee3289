/** The program {@code jangada server}: its main class, options and exit codes. */
@NullMarked
package io.jangada.server.command;

import org.jspecify.annotations.NullMarked;
