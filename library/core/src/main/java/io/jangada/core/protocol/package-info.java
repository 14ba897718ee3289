/** The entry point of the protocol: {@link Raft}. */
@NullMarked
package io.jangada.core.protocol;

import org.jspecify.annotations.NullMarked;
