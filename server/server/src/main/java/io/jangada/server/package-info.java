/**
 * One running server. {@link io.jangada.server.JangadaServer} connects the parts in the other packages, and starts and
 * stops them.
 */
@NullMarked
package io.jangada.server;

import org.jspecify.annotations.NullMarked;
