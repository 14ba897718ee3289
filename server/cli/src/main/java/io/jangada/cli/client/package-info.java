/** Clients for a cluster. They try the next endpoint only if the failed request certainly had no effect. */
@NullMarked
package io.jangada.cli.client;

import org.jspecify.annotations.NullMarked;
