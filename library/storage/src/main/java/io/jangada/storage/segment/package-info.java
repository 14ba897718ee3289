/** Segment files: creation, reuse, scanning and removal. */
@NullMarked
package io.jangada.storage.segment;

import org.jspecify.annotations.NullMarked;
