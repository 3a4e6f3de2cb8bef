package dev.pleach.docdb;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares that a field is stored and synced, although the field has an annotation such as {@code
 * JsonIgnore} or {@code Transient}. A {@link Mapping} refuses such a field otherwise. To omit a
 * field, declare the field {@code transient}. Other fields need no annotation.
 */
@Documented
@java.lang.annotation.Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Stored {}
