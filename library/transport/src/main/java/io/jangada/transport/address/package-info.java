/** Parses and resolves {@code host:port}, for the addresses of peers, remote clients and the server's URLs. */
@NullMarked
package io.jangada.transport.address;

import org.jspecify.annotations.NullMarked;
