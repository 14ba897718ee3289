/** The rules for votes, the count of votes, and election timeouts. */
@NullMarked
package io.jangada.core.election;

import org.jspecify.annotations.NullMarked;
