package dev.pleach.browser.instead.com.fasterxml.jackson.core;

/**
 * The generator feature that {@code JsonText} requests. The feature is always enabled in this
 * replacement.
 */
public enum StreamWriteFeature {
  USE_FAST_DOUBLE_WRITER
}
