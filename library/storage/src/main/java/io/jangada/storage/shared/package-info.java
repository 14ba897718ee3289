/** Writes the logs of many groups to one sequence of segments. */
@NullMarked
package io.jangada.storage.shared;

import org.jspecify.annotations.NullMarked;
