/** {@code jangada dev}: a local cluster of three server processes. */
@NullMarked
package io.jangada.cli.dev;

import org.jspecify.annotations.NullMarked;
