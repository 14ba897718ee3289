/** The places of an archive: a folder, or a bucket of S3. */
@NullMarked
package io.jangada.backup.store;

import org.jspecify.annotations.NullMarked;
