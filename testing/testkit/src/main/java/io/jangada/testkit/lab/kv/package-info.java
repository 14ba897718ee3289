/**
 * The key-value labs of the course: a replicated service that uses the library's client sessions, its clients, and the
 * scenarios.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.testkit.lab.kv;

import org.jspecify.annotations.NullMarked;
