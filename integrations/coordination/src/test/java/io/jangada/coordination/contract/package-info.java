/** Tests of the promises of the manual. Later releases run them unchanged, so they use only exported packages. */
@NullMarked
package io.jangada.coordination.contract;

import org.jspecify.annotations.NullMarked;
