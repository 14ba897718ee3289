/** The seeded property test of class changes, rollouts and migrations. */
@NullMarked
package io.jangada.objects.evolution;

import org.jspecify.annotations.NullMarked;
