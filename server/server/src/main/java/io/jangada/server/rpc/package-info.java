/** The calls of clients over gRPC and as JSON, on the connections of the package {@code net}. It knows no service. */
@NullMarked
package io.jangada.server.rpc;

import org.jspecify.annotations.NullMarked;
