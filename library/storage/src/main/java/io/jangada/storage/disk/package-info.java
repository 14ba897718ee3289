/** Access to the folder of a log: the file system in production, a simulated disk with faults in the testkit. */
@NullMarked
package io.jangada.storage.disk;

import org.jspecify.annotations.NullMarked;
