/**
 * Derives the indexes of tables from their rows. No index is stored or replicated. {@link IndexCache} has those of the
 * stored rows, and {@link IndexView} adds the changes of one call.
 */
@NullMarked
package io.jangada.objects.index;

import org.jspecify.annotations.NullMarked;
