/**
 * Access to the folder of a log: the file system in production, a simulated disk with faults in the testkit.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.storage.disk;

import org.jspecify.annotations.NullMarked;
