@NullMarked
package io.jangada.kv.auth;

import org.jspecify.annotations.NullMarked;
