/** The seeded simulation of the transactional mode. */
@NullMarked
package io.jangada.objects.simulation;

import org.jspecify.annotations.NullMarked;
