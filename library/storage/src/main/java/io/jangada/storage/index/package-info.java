/** The location of each log entry, in memory or in a segment. */
@NullMarked
package io.jangada.storage.index;

import org.jspecify.annotations.NullMarked;
