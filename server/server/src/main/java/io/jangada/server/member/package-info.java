/** The members of the cluster: their identities, names and addresses. */
@NullMarked
package io.jangada.server.member;

import org.jspecify.annotations.NullMarked;
