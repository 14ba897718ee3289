/** The seeded simulation of replicated objects. */
@NullMarked
package io.jangada.objects.simulation;

import org.jspecify.annotations.NullMarked;
