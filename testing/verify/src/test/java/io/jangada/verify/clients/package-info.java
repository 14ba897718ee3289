/** Tests that run unmodified etcd clients against real Jangada processes. */
@NullMarked
package io.jangada.verify.clients;

import org.jspecify.annotations.NullMarked;
