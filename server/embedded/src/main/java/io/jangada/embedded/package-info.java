/** The key-value server inside a Java program or test. */
@NullMarked
package io.jangada.embedded;

import org.jspecify.annotations.NullMarked;
