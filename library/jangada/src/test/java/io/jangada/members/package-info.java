/** Tests of the state that members need before they vote or lead, and of members that have left. */
@NullMarked
package io.jangada.members;

import org.jspecify.annotations.NullMarked;
