/** The certificates that {@code jangada certs} creates. */
@NullMarked
package io.jangada.cli.certs;

import org.jspecify.annotations.NullMarked;
