/** The JSON gateway: the gRPC methods of the API as HTTP requests with JSON. */
@NullMarked
package io.jangada.server.json;

import org.jspecify.annotations.NullMarked;
