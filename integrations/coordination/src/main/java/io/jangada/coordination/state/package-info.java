/** The replicated state of locks, counters and maps, and the bytes of its requests and answers. */
@NullMarked
package io.jangada.coordination.state;

import org.jspecify.annotations.NullMarked;
