package dev.pleach.browser.instead.dev.pleach.docdb.internal.mapping;

import java.util.Map;

/** A page has no objects of Java classes to store. */
public final class ObjectType {
  private ObjectType() {}

  public static ObjectType of(Class<?> type) {
    throw new IllegalArgumentException("no objects of classes here");
  }

  /** Names of classes take room. */
  public static String name(Object object) {
    return "thing like this";
  }

  public static boolean isMadeOfFields(Class<?> type) {
    return false;
  }

  public Map<String, Object> read(Object object) {
    return Map.of();
  }
}
