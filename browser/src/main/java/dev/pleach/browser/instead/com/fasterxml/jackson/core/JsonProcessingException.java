package dev.pleach.browser.instead.com.fasterxml.jackson.core;

import java.io.IOException;

/** Thrown if a string is not valid JSON. */
public final class JsonProcessingException extends IOException {
  private final transient JsonLocation location;

  JsonProcessingException(String message, JsonLocation location) {
    super(message);
    this.location = location;
  }

  public String getOriginalMessage() {
    return getMessage();
  }

  public JsonLocation getLocation() {
    return location;
  }
}
