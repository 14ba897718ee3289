/** Writing to and reading from an open log. */
@NullMarked
package io.jangada.storage.log;

import org.jspecify.annotations.NullMarked;
