/** Reads the log after a start and determines what is intact, missing and certainly acknowledged. */
@NullMarked
package io.jangada.storage.recovery;

import org.jspecify.annotations.NullMarked;
