/**
 * The backup file, which contains the state of a running cluster and from which a new cluster can be created. This
 * package uses neither the server nor the network.
 */
@NullMarked
package io.jangada.server.backup;

import org.jspecify.annotations.NullMarked;
