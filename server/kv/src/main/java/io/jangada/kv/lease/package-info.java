/**
 * The remaining times of leases, and which of them have expired.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.kv.lease;

import org.jspecify.annotations.NullMarked;
