/** One budget for all memory that clients make the server hold. */
@NullMarked
package io.jangada.server.memory;

import org.jspecify.annotations.NullMarked;
