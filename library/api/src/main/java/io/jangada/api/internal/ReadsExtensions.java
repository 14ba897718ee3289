package io.jangada.api.internal;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a transport or receiver of the library, which accepts each {@link io.jangada.core.message.ExtensionMessage} as
 * it is. It is no interface, because an exported class would show that to users.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ReadsExtensions {}
