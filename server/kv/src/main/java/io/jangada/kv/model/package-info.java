/**
 * Requests and responses of the multi-version store. Fields have the same meaning as in etcd's v3 API.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.kv.model;

import org.jspecify.annotations.NullMarked;
