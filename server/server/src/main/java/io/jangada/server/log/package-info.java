/** Limits the size of the server's log. */
@NullMarked
package io.jangada.server.log;

import org.jspecify.annotations.NullMarked;
