@NullMarked
package io.jangada.server.grpc;

import org.jspecify.annotations.NullMarked;
