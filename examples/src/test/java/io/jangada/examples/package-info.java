/** Tests that run each example in a group of three nodes. */
@NullMarked
package io.jangada.examples;

import org.jspecify.annotations.NullMarked;
