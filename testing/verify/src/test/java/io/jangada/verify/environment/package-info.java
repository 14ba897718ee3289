/** Tests of the start script in a minimal environment, as in containers. */
@NullMarked
package io.jangada.verify.environment;

import org.jspecify.annotations.NullMarked;
