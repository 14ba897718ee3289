/** The console: a page for browsers at {@code /console} on the client port. */
@NullMarked
package io.jangada.server.console;

import org.jspecify.annotations.NullMarked;
