/**
 * Small programs that replicate a state machine. Copy one and change it.
 *
 * <p>Each program except {@link io.jangada.examples.LedgerHost} is one node. Start it once for each node of the group,
 * with the number of the node and the addresses of all nodes, the same on each:
 *
 * <pre>{@code
 * Counter 1 127.0.0.1:7001 127.0.0.1:7002 127.0.0.1:7003
 * Counter 2 127.0.0.1:7001 127.0.0.1:7002 127.0.0.1:7003
 * Counter 3 127.0.0.1:7001 127.0.0.1:7002 127.0.0.1:7003
 * }</pre>
 *
 * <p>It reads commands from standard input and writes results to standard output, until the input ends. Its data is in
 * a folder of the working directory.
 */
@NullMarked
package io.jangada.examples;

import org.jspecify.annotations.NullMarked;
