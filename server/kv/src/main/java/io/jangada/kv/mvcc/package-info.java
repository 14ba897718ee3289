/** The versions of keys: their storage format, and how they are read, changed and compacted. */
@NullMarked
package io.jangada.kv.mvcc;

import org.jspecify.annotations.NullMarked;
