/** Tests of complete nodes with files, TCP connections and threads, in one process. */
@NullMarked
package io.jangada;

import org.jspecify.annotations.NullMarked;
