/** Tests of the transport with real sockets. */
@NullMarked
package io.jangada.transport;

import org.jspecify.annotations.NullMarked;
