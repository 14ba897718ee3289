/** The configuration of a server and its sources: YAML file, flags and environment. */
@NullMarked
package io.jangada.server.config;

import org.jspecify.annotations.NullMarked;
