/**
 * The values of the protocol: node IDs, log entries, persistent state, memberships.
 *
 * <p><b>Low-level API.</b> Most programs need only {@link NodeId}, {@link Membership}, {@link MembershipAt},
 * {@link MembershipChange}, {@link MembershipStep}, {@link MemberInfo}, {@link ChangeRefusal}, {@link LogPosition},
 * {@link PeerProgress}, {@link RoleName} and {@link SnapshotMeta}.
 */
@NullMarked
package io.jangada.core.model;

import org.jspecify.annotations.NullMarked;
