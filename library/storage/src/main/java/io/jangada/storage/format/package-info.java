/**
 * The encoding of the identity file, of segments and of records, as described in {@code docs/internals/formats/log.md}.
 */
@NullMarked
package io.jangada.storage.format;

import org.jspecify.annotations.NullMarked;
