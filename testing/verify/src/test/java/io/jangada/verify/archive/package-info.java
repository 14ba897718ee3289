/** Continuous backups, with real servers and a real S3 server. */
@NullMarked
package io.jangada.verify.archive;

import org.jspecify.annotations.NullMarked;
