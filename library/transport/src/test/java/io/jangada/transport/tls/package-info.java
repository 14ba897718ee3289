/** Tests of the TLS files. */
@NullMarked
package io.jangada.transport.tls;

import org.jspecify.annotations.NullMarked;
