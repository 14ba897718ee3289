@NullMarked
package io.jangada.kv.watch;

import org.jspecify.annotations.NullMarked;
