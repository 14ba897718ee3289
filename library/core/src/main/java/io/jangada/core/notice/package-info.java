/** The messages that travel inside a base message: the table of their ids, and their bytes. */
@NullMarked
package io.jangada.core.notice;

import org.jspecify.annotations.NullMarked;
