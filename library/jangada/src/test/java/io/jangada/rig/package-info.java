/** Starts nodes and hosts in real time. The tests of the integrations compile a copy of this package. */
@NullMarked
package io.jangada.rig;

import org.jspecify.annotations.NullMarked;
