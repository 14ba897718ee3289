/** This member in its cluster: its requests to the Raft node, the members, alarms, and the periodic jobs. */
@NullMarked
package io.jangada.server.cluster;

import org.jspecify.annotations.NullMarked;
