/** The commands that read an archive of continuous backups. */
@NullMarked
package io.jangada.cli.backup;

import org.jspecify.annotations.NullMarked;
