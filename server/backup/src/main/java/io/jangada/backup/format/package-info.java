/** The names and bytes of the objects in an archive (docs/internals/formats/archive.md). */
@NullMarked
package io.jangada.backup.format;

import org.jspecify.annotations.NullMarked;
