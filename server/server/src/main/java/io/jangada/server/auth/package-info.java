/** Who sends a request, and whether that user may do so: passwords, tokens, certificates and permissions. */
@NullMarked
package io.jangada.server.auth;

import org.jspecify.annotations.NullMarked;
