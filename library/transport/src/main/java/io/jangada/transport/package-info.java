/**
 * The transport over TCP: the connections between the nodes of a cluster. Start with {@code TcpTransport}.
 *
 * <p><b>Low-level API.</b> Most programs need only {@link PeerTls}.
 */
@NullMarked
package io.jangada.transport;

import org.jspecify.annotations.NullMarked;
