/** Recording of client requests and results, and a check whether they are linearizable. */
@NullMarked
package io.jangada.testkit.history;

import org.jspecify.annotations.NullMarked;
