/**
 * The one shape of all work that a node does beside the protocol: a {@link io.jangada.node.duty.Duty}, which sees the
 * node through a {@link io.jangada.node.duty.Turn}.
 */
@NullMarked
package io.jangada.node.duty;

import org.jspecify.annotations.NullMarked;
