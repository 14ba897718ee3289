/** Tests of failovers, transfers and the order of commands that use only exported packages. */
@NullMarked
package io.jangada.contract.order;

import org.jspecify.annotations.NullMarked;
