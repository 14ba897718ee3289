/** The errors that clients receive: status codes and texts are exactly those that clients of the etcd API expect. */
@NullMarked
package io.jangada.server.error;

import org.jspecify.annotations.NullMarked;
