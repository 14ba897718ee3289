/** Administration over a network: {@link io.jangada.admin.AdminServer} and {@link io.jangada.admin.GroupAdmin}. */
@NullMarked
package io.jangada.admin;

import org.jspecify.annotations.NullMarked;
