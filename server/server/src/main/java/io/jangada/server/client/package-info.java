/** Calls to other servers. A new member asks the running ones for its identity; the command line uses them too. */
@NullMarked
package io.jangada.server.client;

import org.jspecify.annotations.NullMarked;
