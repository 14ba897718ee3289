/** Measures the library: three nodes in processes of their own, with files and sockets. */
@NullMarked
package io.jangada.bench.group;

import org.jspecify.annotations.NullMarked;
