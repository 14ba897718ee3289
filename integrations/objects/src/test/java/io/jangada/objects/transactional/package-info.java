/** Tests of replicated objects through their public API. */
@NullMarked
package io.jangada.objects.transactional;

import org.jspecify.annotations.NullMarked;
