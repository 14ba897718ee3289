/**
 * A checker for the watches and leases that clients observe, and simulated and real clusters whose clients it checks.
 */
@NullMarked
package io.jangada.verify.history;

import org.jspecify.annotations.NullMarked;
