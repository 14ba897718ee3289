@NullMarked
package io.jangada.kv.index;

import org.jspecify.annotations.NullMarked;
