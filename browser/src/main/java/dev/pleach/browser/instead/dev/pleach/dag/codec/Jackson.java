package dev.pleach.browser.instead.dev.pleach.dag.codec;

import dev.pleach.browser.instead.com.fasterxml.jackson.dataformat.cbor.CBORFactory;

/** Provides the replacement CBOR factory, which needs no configuration. */
final class Jackson {
  static final CBORFactory FACTORY = new CBORFactory();

  private Jackson() {}
}
