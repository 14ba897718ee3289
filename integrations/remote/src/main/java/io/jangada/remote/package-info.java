/**
 * Commands and reads over a network: each member runs a {@link io.jangada.remote.RemoteServer}, and other programs use
 * a {@link io.jangada.remote.RemoteClient}.
 */
@NullMarked
package io.jangada.remote;

import org.jspecify.annotations.NullMarked;
