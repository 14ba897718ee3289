/** Converts objects to JSON and back, and refuses each object that would come back different. */
@NullMarked
package io.jangada.objects.json;

import org.jspecify.annotations.NullMarked;
