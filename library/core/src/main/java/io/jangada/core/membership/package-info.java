/** The memberships in the log, and the rules for changing them (§6). */
@NullMarked
package io.jangada.core.membership;

import org.jspecify.annotations.NullMarked;
