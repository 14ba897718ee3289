/** The values of the protocol: node IDs, log entries, persistent state, memberships. */
@NullMarked
package io.jangada.core.model;

import org.jspecify.annotations.NullMarked;
