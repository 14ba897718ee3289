/** The entry point of the protocol: {@link io.jangada.core.Raft}. */
@NullMarked
package io.jangada.core;

import org.jspecify.annotations.NullMarked;
