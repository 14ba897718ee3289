/** The program {@code etcd}: starts this server with the flags and environment variables of etcd. */
@NullMarked
package io.jangada.server.command.etcd;

import org.jspecify.annotations.NullMarked;
