/** Converts between the messages and errors of the etcd API and those of the store. */
@NullMarked
package io.jangada.server.api.message;

import org.jspecify.annotations.NullMarked;
