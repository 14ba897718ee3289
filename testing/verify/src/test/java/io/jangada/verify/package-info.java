/** Tests of the complete build: its architecture, its packages, and real server processes. */
@NullMarked
package io.jangada.verify;

import org.jspecify.annotations.NullMarked;
