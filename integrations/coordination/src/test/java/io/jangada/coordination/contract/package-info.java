/** Tests of the promises of the manual. They use only exported packages. */
@NullMarked
package io.jangada.coordination.contract;

import org.jspecify.annotations.NullMarked;
