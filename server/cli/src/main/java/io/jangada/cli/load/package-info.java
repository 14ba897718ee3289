/**
 * The load generator of all benchmarks: sends requests and measures their latency.
 *
 * <p>The module {@code jangada-bench} uses this package without the other libraries of the command line. So the package
 * may depend only on the JDK and HdrHistogram.
 */
@NullMarked
package io.jangada.cli.load;

import org.jspecify.annotations.NullMarked;
