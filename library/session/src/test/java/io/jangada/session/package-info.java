/** Tests of the session table, its encoding, and the client. */
@NullMarked
package io.jangada.session;

import org.jspecify.annotations.NullMarked;
