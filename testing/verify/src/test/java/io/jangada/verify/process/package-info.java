/** Starts and controls real processes on loopback: Jangada clusters, etcd and commands. */
@NullMarked
package io.jangada.verify.process;

import org.jspecify.annotations.NullMarked;
