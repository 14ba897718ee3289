/**
 * This member in its cluster: its requests to the Raft node, the members and their features, alarms, and the periodic
 * jobs.
 */
@NullMarked
package io.jangada.server.cluster;

import org.jspecify.annotations.NullMarked;
