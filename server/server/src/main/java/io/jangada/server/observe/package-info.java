/** The health checks, metrics and log lines of a server. */
@NullMarked
package io.jangada.server.observe;

import org.jspecify.annotations.NullMarked;
