/** The implementations of {@link io.jangada.storage.disk.Disk}: the file system, memory and wrappers. */
@NullMarked
package io.jangada.storage.device;

import org.jspecify.annotations.NullMarked;
