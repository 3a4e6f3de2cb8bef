package dev.pleach.browser.instead.dev.pleach.dag.codec;

import dev.pleach.browser.instead.com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import dev.pleach.browser.instead.com.fasterxml.jackson.dataformat.cbor.CBORParser;

/** Provides the replacement CBOR factory, which needs no configuration. */
final class Jackson {
  static final CBORFactory FACTORY = new CBORFactory();

  private Jackson() {}

  /** Returns false, because the replacement parser recognizes simple values. */
  static boolean isMisreadSimpleValue(CBORParser parser, byte[] input) {
    return false;
  }
}
