package dev.pleach.dag;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type or member that is public only because another module of Pleach uses it, and that
 * cannot be in an {@code internal} package.
 *
 * <p>Applications should not use a marked element, and the Javadoc omits the element. Any release
 * may change or remove the element.
 *
 * <p>The Javadoc comment of each marked element must contain the block tag {@code @hidden}.
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.CONSTRUCTOR, ElementType.FIELD})
public @interface InternalApi {}
