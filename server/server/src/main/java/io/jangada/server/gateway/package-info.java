/** Passes client requests to the node, with retries during elections, deadlines and limits. */
@NullMarked
package io.jangada.server.gateway;

import org.jspecify.annotations.NullMarked;
