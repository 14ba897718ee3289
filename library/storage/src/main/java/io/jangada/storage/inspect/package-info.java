/** Read-only analysis of the folder of a stopped node. */
@NullMarked
package io.jangada.storage.inspect;

import org.jspecify.annotations.NullMarked;
