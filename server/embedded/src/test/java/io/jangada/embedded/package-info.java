@NullMarked
package io.jangada.embedded;

import org.jspecify.annotations.NullMarked;
