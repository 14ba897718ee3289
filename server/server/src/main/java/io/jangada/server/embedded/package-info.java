/** The server inside another program. The module jangada-embedded is its public API. */
@NullMarked
package io.jangada.server.embedded;

import org.jspecify.annotations.NullMarked;
