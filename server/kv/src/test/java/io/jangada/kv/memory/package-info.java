/** The direct memory of stores on disk. */
@NullMarked
package io.jangada.kv.memory;

import org.jspecify.annotations.NullMarked;
