/** Measures servers with the API of etcd. */
@NullMarked
package io.jangada.bench.etcd;

import org.jspecify.annotations.NullMarked;
