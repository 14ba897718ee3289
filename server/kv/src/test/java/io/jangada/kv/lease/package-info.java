@NullMarked
package io.jangada.kv.lease;

import org.jspecify.annotations.NullMarked;
