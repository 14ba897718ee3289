/** The transport over TCP: the connections between the nodes of a cluster. Start with {@code TcpTransport}. */
@NullMarked
package io.jangada.transport;

import org.jspecify.annotations.NullMarked;
