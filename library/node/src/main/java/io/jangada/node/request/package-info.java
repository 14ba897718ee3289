/**
 * The requests of a node's clients, from the call until the applier takes them. They reach the loop through the
 * {@link io.jangada.node.request.Inbox}, and wait in {@link io.jangada.node.request.OpenRequests} for a leader, a
 * majority or their deadline.
 */
@NullMarked
package io.jangada.node.request;

import org.jspecify.annotations.NullMarked;
