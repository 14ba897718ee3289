/** Tests of servers that receive more load than they can handle. */
@NullMarked
package io.jangada.verify.load;

import org.jspecify.annotations.NullMarked;
