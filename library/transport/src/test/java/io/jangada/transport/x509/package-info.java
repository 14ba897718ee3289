/** Tests of the certificates, which the JDK parses. */
@NullMarked
package io.jangada.transport.x509;

import org.jspecify.annotations.NullMarked;
