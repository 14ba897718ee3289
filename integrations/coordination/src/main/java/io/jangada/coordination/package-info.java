/** Locks, elections, singleton jobs, semaphores, counters and small maps that the instances of a program share. */
@NullMarked
package io.jangada.coordination;

import org.jspecify.annotations.NullMarked;
