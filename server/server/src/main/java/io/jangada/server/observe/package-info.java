/** What operators see of a server: health checks, metrics and log lines. */
@NullMarked
package io.jangada.server.observe;

import org.jspecify.annotations.NullMarked;
