/** JMH benchmarks of the parts that each command passes: {@code ./jangada bench parts}. */
@NullMarked
package io.jangada.bench.parts;

import org.jspecify.annotations.NullMarked;
