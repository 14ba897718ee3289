/** Majorities of a membership. */
@NullMarked
package io.jangada.core.quorum;

import org.jspecify.annotations.NullMarked;
