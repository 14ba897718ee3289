/**
 * A simulated disk in memory. After a power failure, unsynced bytes and file names are lost, torn or kept, as the test
 * specifies.
 */
@NullMarked
package io.jangada.testkit.disk;

import org.jspecify.annotations.NullMarked;
