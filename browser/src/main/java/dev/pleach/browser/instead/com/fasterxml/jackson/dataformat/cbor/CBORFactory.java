package dev.pleach.browser.instead.com.fasterxml.jackson.dataformat.cbor;

import java.io.OutputStream;

/** Creates parsers and generators for CBOR. */
public final class CBORFactory {
  public CBORParser createParser(byte[] bytes) {
    return new CBORParser(bytes);
  }

  public CBORGenerator createGenerator(OutputStream out) {
    return new CBORGenerator(out);
  }
}
