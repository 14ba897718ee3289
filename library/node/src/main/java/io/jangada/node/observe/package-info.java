/**
 * The reports of a node to its users: the status, events, metrics, JFR events, and log lines about the disk. Nothing
 * here changes the state of the protocol.
 */
@NullMarked
package io.jangada.node.observe;

import org.jspecify.annotations.NullMarked;
