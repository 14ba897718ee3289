/** The plain HTTP endpoints, on the same port as the gRPC services. */
@NullMarked
package io.jangada.server.http;

import org.jspecify.annotations.NullMarked;
