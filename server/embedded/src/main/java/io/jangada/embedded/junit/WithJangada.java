package io.jangada.embedded.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts an embedded server with an empty store for a test class. All tests of the class share it. On a test method,
 * starts one for this method only, unless its class has one.
 *
 * <p>Constructors and test methods, and methods that run before or after them, can have a parameter of the type
 * {@link java.net.URI}, the URL for clients, or {@link io.jangada.embedded.EmbeddedJangada}.
 *
 * <pre>{@code
 * @WithJangada
 * class ShopTest {
 *     @Test
 *     void storesOrders(URI endpoint) { … }
 * }
 * }</pre>
 */
@Documented
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(JangadaExtension.class)
public @interface WithJangada {}
