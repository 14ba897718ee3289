/** Data that releases have stored, and the programs that write and open it. See docs/internals/fixtures.md. */
@NullMarked
package io.jangada.verify.stored;

import org.jspecify.annotations.NullMarked;
