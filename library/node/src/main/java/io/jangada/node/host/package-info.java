/**
 * Many groups in one process. {@link io.jangada.node.host.HostHeartbeats} sends one heartbeat for all groups, so that
 * an idle group needs no messages and no timers. {@link io.jangada.node.host.GroupTransport} connects one node to its
 * host.
 */
@NullMarked
package io.jangada.node.host;

import org.jspecify.annotations.NullMarked;
