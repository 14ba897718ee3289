/** The runner of the benchmarks: the table of loads, the systems under measurement, and the report. */
@NullMarked
package io.jangada.bench.run;

import org.jspecify.annotations.NullMarked;
