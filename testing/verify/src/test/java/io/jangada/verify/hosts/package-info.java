/** Hosts with many groups in real processes, whose replicas move while the processes are killed. */
@NullMarked
package io.jangada.verify.hosts;

import org.jspecify.annotations.NullMarked;
