/** The differences between Netty 4.1 and 4.2. */
@NullMarked
package io.jangada.transport.netty;

import org.jspecify.annotations.NullMarked;
