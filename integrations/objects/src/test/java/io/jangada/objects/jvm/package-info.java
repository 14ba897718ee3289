/** Tests how replicated objects depend on the heap, the libraries and the class loaders of a JVM. */
@NullMarked
package io.jangada.objects.jvm;

import org.jspecify.annotations.NullMarked;
