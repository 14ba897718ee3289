/** The gRPC protocol on the HTTP server. Services are those of gRPC's own libraries. */
@NullMarked
package io.jangada.server.grpc;

import org.jspecify.annotations.NullMarked;
