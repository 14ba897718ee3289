/** The configuration of a core and the durable state with which it starts. */
@NullMarked
package io.jangada.core.config;

import org.jspecify.annotations.NullMarked;
