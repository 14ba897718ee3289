/** Tests of user code that fails inside a node or a host. */
@NullMarked
package io.jangada.callbacks;

import org.jspecify.annotations.NullMarked;
