/** The alarms that limit what clients can do, and the checks that raise them. */
@NullMarked
package io.jangada.server.alarm;

import org.jspecify.annotations.NullMarked;
