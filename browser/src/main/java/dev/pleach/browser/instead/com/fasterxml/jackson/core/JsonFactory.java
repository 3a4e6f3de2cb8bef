package dev.pleach.browser.instead.com.fasterxml.jackson.core;

import java.io.Writer;

/** Creates parsers and generators for strict JSON. */
public final class JsonFactory {
  /** The features that this replacement never provides. */
  public enum Feature {
    INTERN_FIELD_NAMES,
    CANONICALIZE_FIELD_NAMES
  }

  public JsonParser createParser(String text) {
    return new JsonParser(text);
  }

  public JsonGenerator createGenerator(Writer out) {
    return new JsonGenerator(out);
  }
}
