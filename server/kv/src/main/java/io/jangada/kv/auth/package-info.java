/**
 * Users, roles and permissions: the replicated state, its changes, and the permissions that each request needs.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.kv.auth;

import org.jspecify.annotations.NullMarked;
