package dev.pleach.docdb;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the constant of an enum that a {@link Mapping} reads for a stored name that the enum lacks.
 * Documents then stay readable after a newer version of the application has added a constant.
 *
 * <p>The constant must have no other meaning, because no write of an object stores the constant.
 * {@code updateOne} and {@code replaceOne} keep the stored name where the object still has the
 * constant. An insert, a save or an update that assigns the constant is refused. An enum can have
 * one such constant. The keys of a map have no fallback, because several entries would then have
 * one key.
 */
@Documented
@java.lang.annotation.Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface FallbackConstant {}
