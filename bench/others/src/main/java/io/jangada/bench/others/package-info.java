/** The nodes of other libraries, for comparison. Only the Maven profile {@code compare} builds this module. */
@NullMarked
package io.jangada.bench.others;

import org.jspecify.annotations.NullMarked;
