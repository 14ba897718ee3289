/** The remaining times of leases, and which of them have expired. */
@NullMarked
package io.jangada.kv.lease;

import org.jspecify.annotations.NullMarked;
