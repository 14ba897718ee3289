/** The counters that the parts of a server update while they work. The package {@code observe} reports them. */
@NullMarked
package io.jangada.server.measure;

import org.jspecify.annotations.NullMarked;
