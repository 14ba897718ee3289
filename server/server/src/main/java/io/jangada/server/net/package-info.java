/**
 * The connections of clients: HTTP and TLS, the memory budget, and the errors that clients receive. This package knows
 * no service.
 */
@NullMarked
package io.jangada.server.net;

import org.jspecify.annotations.NullMarked;
