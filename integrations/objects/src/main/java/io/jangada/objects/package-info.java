/** Replicates a plain Java object. Start with {@link io.jangada.objects.Replicated}. */
@NullMarked
package io.jangada.objects;

import org.jspecify.annotations.NullMarked;
