/** The locks of jangada-coordination next to those of Apache Curator. */
@NullMarked
package io.jangada.bench.locks;

import org.jspecify.annotations.NullMarked;
