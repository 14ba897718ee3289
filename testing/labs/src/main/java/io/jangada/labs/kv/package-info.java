/**
 * The key-value labs of the course: a replicated service that uses the library's client sessions, its clients, and the
 * scenarios.
 */
@NullMarked
package io.jangada.labs.kv;

import org.jspecify.annotations.NullMarked;
