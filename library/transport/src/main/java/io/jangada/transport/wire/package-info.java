/**
 * Encodes and decodes the peer protocol, as {@code docs/internals/formats/wire.md} describes it: handshakes and frames
 * in byte buffers, without sockets.
 */
@NullMarked
package io.jangada.transport.wire;

import org.jspecify.annotations.NullMarked;
