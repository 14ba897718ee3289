/** Runs a group under load and faults for a long time. */
@NullMarked
package io.jangada.soak;

import org.jspecify.annotations.NullMarked;
