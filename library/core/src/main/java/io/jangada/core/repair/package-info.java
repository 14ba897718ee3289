/**
 * Repair of damaged logs with entries of other members.
 *
 * <p>Start with {@link io.jangada.core.repair.LogRepair}. Readers who want to know only how Raft works can skip this
 * package.
 */
@NullMarked
package io.jangada.core.repair;

import org.jspecify.annotations.NullMarked;
