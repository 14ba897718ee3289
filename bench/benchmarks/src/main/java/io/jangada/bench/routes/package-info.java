/** Loads for single routes through the server and the library: watches, commands, starts, TLS and backups. */
@NullMarked
package io.jangada.bench.routes;

import org.jspecify.annotations.NullMarked;
