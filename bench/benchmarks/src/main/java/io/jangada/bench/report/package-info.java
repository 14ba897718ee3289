/** Reports of benchmarks as Markdown, JSON and HTML. */
@NullMarked
package io.jangada.bench.report;

import org.jspecify.annotations.NullMarked;
