/** A node in a Spring Boot application. See {@link io.jangada.spring.JangadaAutoConfiguration}. */
@NullMarked
package io.jangada.spring;

import org.jspecify.annotations.NullMarked;
