package dev.pleach.browser.instead.com.fasterxml.jackson.core;

/** The parser features that {@code Json} configures. */
public enum StreamReadFeature {
  STRICT_DUPLICATE_DETECTION,
  INCLUDE_SOURCE_IN_LOCATION
}
