package dev.pleach.browser.instead.com.fasterxml.jackson.core;

/** Accepts and ignores the settings of {@code Json}, which always apply in this replacement. */
public final class JsonFactoryBuilder extends TSFBuilder {
  public TSFBuilder enable(StreamWriteFeature feature) {
    return this;
  }

  public TSFBuilder disable(StreamWriteFeature feature) {
    return this;
  }

  public TSFBuilder enable(StreamReadFeature feature) {
    return this;
  }

  public TSFBuilder disable(StreamReadFeature feature) {
    return this;
  }

  public TSFBuilder disable(JsonFactory.Feature feature) {
    return this;
  }

  public TSFBuilder streamReadConstraints(StreamReadConstraints constraints) {
    return this;
  }

  public JsonFactory build() {
    return new JsonFactory();
  }
}
