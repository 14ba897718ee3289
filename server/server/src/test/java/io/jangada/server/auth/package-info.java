@NullMarked
package io.jangada.server.auth;

import org.jspecify.annotations.NullMarked;
