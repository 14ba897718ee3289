/** Tests of the transactional mode through its public API. */
@NullMarked
package io.jangada.objects.transactional;

import org.jspecify.annotations.NullMarked;
