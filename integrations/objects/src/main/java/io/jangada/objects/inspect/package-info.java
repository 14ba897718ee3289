/**
 * Shows and imports the rows of a replicated object without its classes, for {@code jangada object}. Start with
 * {@link ObjectInspection}.
 */
@NullMarked
package io.jangada.objects.inspect;

import org.jspecify.annotations.NullMarked;
