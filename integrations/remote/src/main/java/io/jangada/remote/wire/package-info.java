/** The bytes between a remote client and a member. {@link io.jangada.remote.wire.FrameType} defines them. */
@NullMarked
package io.jangada.remote.wire;

import org.jspecify.annotations.NullMarked;
