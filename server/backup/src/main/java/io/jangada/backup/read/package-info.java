/** The work of the commands: they list an archive, replay it and check it. */
@NullMarked
package io.jangada.backup.read;

import org.jspecify.annotations.NullMarked;
