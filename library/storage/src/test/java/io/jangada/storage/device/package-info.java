/** Tests of {@code io.jangada.storage.device}. */
@NullMarked
package io.jangada.storage.device;

import org.jspecify.annotations.NullMarked;
