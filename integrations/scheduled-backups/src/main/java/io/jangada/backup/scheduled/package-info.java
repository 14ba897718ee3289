/** Periodic backups of a group with retention, to a folder or S3. */
@NullMarked
package io.jangada.backup.scheduled;

import org.jspecify.annotations.NullMarked;
