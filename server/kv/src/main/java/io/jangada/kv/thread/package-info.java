/** The background threads of stores. */
@NullMarked
package io.jangada.kv.thread;

import org.jspecify.annotations.NullMarked;
