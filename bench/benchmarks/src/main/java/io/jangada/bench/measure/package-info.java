/** The loads, the measured processes and the results that all comparisons share. */
@NullMarked
package io.jangada.bench.measure;

import org.jspecify.annotations.NullMarked;
