/** Starts the embedded server for tests with JUnit. */
@NullMarked
package io.jangada.embedded.junit;

import org.jspecify.annotations.NullMarked;
