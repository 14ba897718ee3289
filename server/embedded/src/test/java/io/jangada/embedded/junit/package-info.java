@NullMarked
package io.jangada.embedded.junit;

import org.jspecify.annotations.NullMarked;
