/** Tests restores of replicated objects through the exported packages. */
@NullMarked
package io.jangada.objects.restored;

import org.jspecify.annotations.NullMarked;
