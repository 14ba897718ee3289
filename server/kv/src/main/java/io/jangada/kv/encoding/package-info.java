/** The binary encoding of fields, which commands and records share. */
@NullMarked
package io.jangada.kv.encoding;

import org.jspecify.annotations.NullMarked;
