package dev.pleach.dag;

import com.fasterxml.jackson.annotation.JsonValue;
import org.jspecify.annotations.Nullable;

/** An object with a JSON form, which Jackson 2 and Jackson 3 write without configuration. */
public interface JsonConvertible {
  /** Returns the JSON form, which consists of maps, lists, strings, numbers, booleans and nulls. */
  // The annotation has no arguments, because javac would warn applications that lack Jackson.
  @JsonValue
  @Nullable Object toJsonValue();
}
