/** The work of a server: it records changes, writes them to the archive, and deletes old objects. */
@NullMarked
package io.jangada.backup.write;

import org.jspecify.annotations.NullMarked;
