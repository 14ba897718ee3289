/** Tests of the promises of the manual, with a class for each page. They use only exported packages. */
@NullMarked
package io.jangada.contract;

import org.jspecify.annotations.NullMarked;
