/** The side of an instance: its lease, its claims, and its requests. Time and sending are inputs, for simulations. */
@NullMarked
package io.jangada.coordination.client;

import org.jspecify.annotations.NullMarked;
