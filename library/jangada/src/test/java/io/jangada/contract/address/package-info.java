/** Tests of the addresses of members, which use only exported packages. */
@NullMarked
package io.jangada.contract.address;

import org.jspecify.annotations.NullMarked;
