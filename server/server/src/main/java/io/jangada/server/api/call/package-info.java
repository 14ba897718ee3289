/** The kinds of calls that the services share: their deadlines, their reads and their responses. */
@NullMarked
package io.jangada.server.api.call;

import org.jspecify.annotations.NullMarked;
