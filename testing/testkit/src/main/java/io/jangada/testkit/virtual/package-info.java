/** Production nodes in virtual time, for the simulations of this project's modules. The package is not exported. */
@NullMarked
package io.jangada.testkit.virtual;

import org.jspecify.annotations.NullMarked;
