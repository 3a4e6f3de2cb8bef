package dev.pleach.browser.instead.com.fasterxml.jackson.core.io;

import com.google.common.base.Utf8;
import dev.pleach.browser.instead.com.fasterxml.jackson.core.SerializableString;
import java.nio.charset.StandardCharsets;

/** A map key whose UTF-8 bytes are computed when they are first written. */
public final class SerializedString implements SerializableString {
  private final String value;
  private byte[] bytes;

  public SerializedString(String value) {
    this.value = value;
  }

  @Override
  public byte[] asUnquotedUTF8() {
    if (bytes == null) {
      int _ = Utf8.encodedLength(value); // rejects an unpaired surrogate
      bytes = value.getBytes(StandardCharsets.UTF_8);
    }
    return bytes;
  }
}
