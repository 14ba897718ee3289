/**
 * Moves the data of format 1, which {@code Replicated.builder} of releases 0.6.0 and 0.7.0 has stored, to tables. Start
 * with {@link io.jangada.objects.formatone.MovingNode}.
 */
@NullMarked
package io.jangada.objects.formatone;

import org.jspecify.annotations.NullMarked;
