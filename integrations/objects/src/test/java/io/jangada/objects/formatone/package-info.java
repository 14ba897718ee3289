/** Tests of the move from format 1. */
@NullMarked
package io.jangada.objects.formatone;

import org.jspecify.annotations.NullMarked;
