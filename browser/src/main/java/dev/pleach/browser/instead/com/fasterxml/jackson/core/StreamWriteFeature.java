package dev.pleach.browser.instead.com.fasterxml.jackson.core;

/**
 * The generator features that {@code JsonText} sets. This replacement always has those settings.
 */
public enum StreamWriteFeature {
  USE_FAST_DOUBLE_WRITER,
  AUTO_CLOSE_TARGET,
  AUTO_CLOSE_CONTENT
}
