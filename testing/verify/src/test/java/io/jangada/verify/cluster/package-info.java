/** Tests that kill, pause and disconnect real server processes, or damage and fill their disks. */
@NullMarked
package io.jangada.verify.cluster;

import org.jspecify.annotations.NullMarked;
