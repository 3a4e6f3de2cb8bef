package dev.pleach.browser.instead.dev.pleach.docdb.internal.mapping;

import java.util.Map;

/**
 * Replaces the object mapper of docdb with a stub, because a web page has no Java objects to store.
 */
public final class ObjectType {
  private ObjectType() {}

  public static ObjectType of(Class<?> type) {
    throw new IllegalArgumentException("objects of Java classes cannot be mapped in a web page");
  }

  /**
   * Returns a fixed description for error messages, because class names would increase the size of
   * the bundle.
   */
  public static String name(Object object) {
    return "value of this type";
  }

  public static boolean isMadeOfFields(Class<?> type) {
    return false;
  }

  public Map<String, Object> read(Object object) {
    return Map.of();
  }
}
