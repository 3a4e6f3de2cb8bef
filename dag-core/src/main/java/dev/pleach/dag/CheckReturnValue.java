package dev.pleach.dag;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method that has no effect except its result. For example, the statement {@code
 * query.limit(1);} does nothing, because a query is immutable. Error Prone rejects such a statement
 * for any annotation with this simple name.
 *
 * @hidden
 */
@InternalApi
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.METHOD)
public @interface CheckReturnValue {}
