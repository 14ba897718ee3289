/** Writes X.509 certificates, because the JDK has no public API for this, and their encoding, DER (ITU-T X.690). */
@NullMarked
package io.jangada.transport.x509;

import org.jspecify.annotations.NullMarked;
