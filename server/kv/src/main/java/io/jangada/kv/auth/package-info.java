/** Users, roles and permissions: the replicated state, its changes, and the permissions that each request needs. */
@NullMarked
package io.jangada.kv.auth;

import org.jspecify.annotations.NullMarked;
