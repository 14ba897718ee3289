/** Requests and responses of the multi-version store. Fields have the same meaning as in etcd's v3 API. */
@NullMarked
package io.jangada.kv.model;

import org.jspecify.annotations.NullMarked;
