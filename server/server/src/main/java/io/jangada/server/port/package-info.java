/** Checks whether a port is free and which process uses it. */
@NullMarked
package io.jangada.server.port;

import org.jspecify.annotations.NullMarked;
