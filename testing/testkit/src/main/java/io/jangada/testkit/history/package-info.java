/**
 * Recording of client requests and results, and a check whether they are linearizable.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.testkit.history;

import org.jspecify.annotations.NullMarked;
