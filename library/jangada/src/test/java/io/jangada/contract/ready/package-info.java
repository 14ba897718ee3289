/** Tests of skips and readiness that use only exported packages. */
@NullMarked
package io.jangada.contract.ready;

import org.jspecify.annotations.NullMarked;
