/** One running server: starts, monitors and stops its parts. */
@NullMarked
package io.jangada.server.run;

import org.jspecify.annotations.NullMarked;
